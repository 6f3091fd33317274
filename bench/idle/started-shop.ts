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
import { findLiveRun } from '#launcher/state/run-record.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { BenchShop, removeShopWhenOrphaned } from '../shop/bench-shop.js';

const startMs = 180_000;

export interface StartedShop {
  status(): Promise<ShopStatus>;
  /** Runs a command of `tristate` against this shop. @returns its output, also after a failure */
  command(...args: string[]): Promise<string>;
}

/** Lends a shop to `work` that runs as with `npm start`: with a launcher of its own, and with the console. */
export async function withStartedShop<Result>(
  progress: Progress,
  work: (shop: StartedShop) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'tristate-bench-'));
  const state = openStateFolder(folder);
  const watcher = removeShopWhenOrphaned(folder);
  const command = (...args: string[]): Promise<string> => {
    const line = [join(repositoryRoot, 'bootstrap/cli.mjs'), ...args, '--state', folder];
    return new Promise((resolve) =>
      execFile(process.execPath, line, (_, out, errors) => resolve(out || errors)),
    );
  };
  const port = await BenchShop.findPort();
  const options = ['--state', folder, '--port', String(port)];
  const launcher = spawn(process.execPath, [join(repositoryRoot, 'bootstrap/start.mjs'), ...options], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(launcher, 'exit');
  try {
    const hasEnded = (): boolean => launcher.exitCode !== null;
    const isReady = (): boolean => findLiveRun(state)?.phase === 'ready';
    await progress.step('start', () =>
      waitFor(() => isReady() || hasEnded(), { timeoutMs: startMs, intervalMs: 200 }),
    );
    const record = findLiveRun(state);
    if (record?.phase !== 'ready') throw new Failure('The shop did not start. `npm start` shows the cause.');
    return await work({ status: () => inspectShop(state, record), command });
  } finally {
    launcher.kill('SIGINT');
    await progress.step('stop', () => ended);
    await command('down', '--delete-data');
    rmSync(folder, { recursive: true, force: true });
    watcher.kill('SIGKILL');
  }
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
