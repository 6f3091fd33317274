import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { inspectShop, type ShopStatus } from '#launcher/shop/inspect-shop.js';
import { repositoryRoot } from '#launcher/repository.js';
import { findLiveRun, type RunRecord } from '#launcher/state/run-record.js';
import { findStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { BenchShop, removeShopWhenOrphaned } from '../shop/bench-shop.js';

const startMs = 180_000;

export interface StartedShop {
  /** From `npm start` until the shop is ready. */
  readonly startSeconds: number;
  status(): Promise<ShopStatus>;
  /** Runs a command of `tristate` against this shop. @returns its output, also after a failure */
  command(...args: string[]): Promise<string>;
}

/** The data of a shop, which runs as with `npm start`: with a launcher of its own, and with the console. */
export class ShopFolder implements AsyncDisposable {
  readonly path = mkdtempSync(join(tmpdir(), 'tristate-bench-'));
  private readonly watcher = removeShopWhenOrphaned(this.path);

  /** @param root the checkout whose programs run */
  constructor(readonly root: string = repositoryRoot) {}

  /** Starts the shop, lends it to `work`, and stops it. Its data stays. */
  async run<Result>(progress: Progress, work: (shop: StartedShop) => Promise<Result>): Promise<Result> {
    const options = ['--state', this.path, '--port', String(await BenchShop.findPort())];
    const startedAtMs = performance.now();
    const launcher = spawn(process.execPath, [join(this.root, 'bootstrap/start.mjs'), ...options], {
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    const ended = once(launcher, 'exit');
    const findReady = (): { state: StateFolder; record: RunRecord } | undefined => {
      const state = findStateFolder(this.path);
      const record = state && findLiveRun(state);
      return state && record?.phase === 'ready' ? { state, record } : undefined;
    };
    try {
      await progress.step('start', () =>
        waitFor(() => findReady() ?? launcher.exitCode !== null, { timeoutMs: startMs, intervalMs: 100 }),
      );
      const ready = findReady();
      if (ready === undefined) throw new Failure('The shop did not start. `npm start` shows the cause.');
      return await work({
        startSeconds: (performance.now() - startedAtMs) / 1_000,
        status: () => inspectShop(ready.state, ready.record),
        command: (...args) => this.command(args),
      });
    } finally {
      launcher.kill('SIGINT');
      await progress.step('stop', () => ended);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.command(['down', '--delete-data']);
    rmSync(this.path, { recursive: true, force: true });
    this.watcher.kill('SIGKILL');
  }

  private command(args: readonly string[]): Promise<string> {
    const line = [join(this.root, 'bootstrap/cli.mjs'), ...args, '--state', this.path];
    return new Promise((resolve) =>
      execFile(process.execPath, line, (_, out, errors) => resolve(out || errors)),
    );
  }
}

/** Lends a new shop to `work`. */
export async function withStartedShop<Result>(
  progress: Progress,
  work: (shop: StartedShop) => Promise<Result>,
): Promise<Result> {
  await using folder = new ShopFolder();
  return await folder.run(progress, work);
}

const loadSchema = z.object({ rates: z.object({ answered: z.number().positive() }) });

/**
 * Returns the responses per second from the output of `tristate load --json`. The command's exit code cannot tell
 * whether the load ran, because the command also exits with an error if the shop has rejected a request.
 */
export function responsesPerSecondOf(output: string): number {
  const load = loadSchema.safeParse(output.startsWith('{') ? JSON.parse(output) : undefined).data;
  if (load === undefined) throw new Failure(`The load got no responses:\n${output}`);
  return load.rates.answered;
}
