import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { repositoryRoot } from '#launcher/repository.js';
import { returnStore, setStoreAside } from '#launcher/servers/existing-data.js';
import { endLauncher, endLeftOvers } from '#launcher/shop/left-overs.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { dataFolderOf, type StateFolder } from '#launcher/state/state-folder.js';
import type { Words } from '../shell.js';
import { onFreePort } from './up-words.js';

export const cli = [process.execPath, join(repositoryRoot, 'bootstrap/cli.mjs')] as const;

export async function stopShop(state: StateFolder): Promise<void> {
  const run = findLiveRun(state);
  if (run !== undefined) await endLauncher(run.launcher);
  await endLeftOvers(state);
}

/** The output of `up` goes to stderr, like all progress. @returns whether the shop has started */
async function up(state: StateFolder, words: Words): Promise<boolean> {
  await stopShop(state);
  const [program, ...args] = [...cli, 'up', ...(await onFreePort(words)), '--detach', '--state', state.path];
  const [exitCode] = (await once(spawn(program, args, { stdio: ['ignore', 2, 2] }), 'exit')) as unknown[];
  return exitCode === 0;
}

/**
 * Starts the shop, unless it runs. The store has only settings, and only a start shows whether it is damaged. So a shop that
 * fails with its store starts with an empty store. If that fails too, the store was not the cause, and it returns.
 */
export async function startRestored(state: StateFolder, words: Words, progress: Progress): Promise<void> {
  if (findLiveRun(state)?.phase === 'ready' || (await up(state, words))) return;
  await stopShop(state);
  const former = setStoreAside(dataFolderOf(state));
  if (former !== undefined) {
    progress.line('! The shop has not started with its store, and now starts with an empty store.');
    if (await up(state, words))
      return progress.line(
        `! The shop has started only with an empty store, so strategies, weights and settings have returned to the values. The former store is in ${former}.`,
      );
    await stopShop(state);
    returnStore(former);
  }
  throw new Failure(
    'The data is in place, but the shop has not started. Remove the cause above, and run this command again.',
  );
}
