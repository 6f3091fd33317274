import { rmSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** A client under load sends its next request within this time. A longer time would delay each change of the members. */
const beforeReloadMs = 200;
/** Covers the test of the configuration, and the 100 ms for which the old workers still accept connections. */
const aroundReloadMs = 400;

/**
 * Keeps the file that makes nginx close each connection with its next response. A reload then finds no idle connection
 * that a client is about to use.
 */
export class ClosingConnections {
  isHeld = false;
  private release: NodeJS.Timeout | undefined;

  constructor(private readonly path: string) {}

  /** For the whole of a step of `evolve`. */
  hold(isHeld: boolean): void {
    this.isHeld = isHeld;
    this.update();
  }

  /** Resolves when one reload may begin. */
  async beforeReload(): Promise<void> {
    clearTimeout(this.release);
    this.release = setTimeout(() => this.endReload(), beforeReloadMs + aroundReloadMs).unref();
    this.update();
    await delay(beforeReloadMs);
  }

  private endReload(): void {
    this.release = undefined;
    if (!this.isHeld) rmSync(this.path, { force: true });
  }

  private update(): void {
    if (this.isHeld || this.release !== undefined) writeFileSync(this.path, '');
    else rmSync(this.path, { force: true });
  }
}
