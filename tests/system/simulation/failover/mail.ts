import type { Random } from '../kernel/random.js';
import type { SimulatedServer } from './server.js';

interface Letter {
  readonly atMs: number;
  readonly open: () => void;
}

/**
 * Statements in flight to servers, and responses in flight back. A paused server executes its statements
 * after the pause, even if their sender has timed out.
 */
export class Mail {
  private letters: Letter[] = [];

  constructor(
    private readonly random: Random,
    private readonly nowMs: () => number,
  ) {}

  /** @param execute at the server; undefined if the connection broke. @param answer result for the sender */
  ask<Answer>(
    server: SimulatedServer,
    isCut: () => boolean,
    execute: () => Answer | undefined,
    answer: (answer: Answer | undefined) => void,
  ): void {
    const incarnation = server.startedAtMs;
    const arrive = (): void => {
      if (isCut() || !server.isUp || server.startedAtMs !== incarnation) return answer(undefined);
      if (server.isPaused) return this.later(20, arrive);
      const result = execute();
      this.later(this.delayMs(), () => answer(isCut() ? undefined : result));
    };
    this.later(this.delayMs(), arrive);
  }

  later(delayMs: number, open: () => void): void {
    this.letters.push({ atMs: this.nowMs() + delayMs, open });
  }

  deliver(): void {
    const due = this.letters.filter(({ atMs }) => atMs <= this.nowMs());
    this.letters = this.letters.filter(({ atMs }) => atMs > this.nowMs());
    for (const { open } of due) open();
  }

  /** Most statements are fast, and a few are delayed. */
  private delayMs(): number {
    if (this.random.chance(0.02)) return this.random.between(100, 1_500);
    return this.random.between(1, 15);
  }
}
