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

/** A failed `up` begins its message with the process that the others have waited for. */
const failedStoreMember = /^(✗ )?store-\d /m;

/** The output of `up` goes to stderr, like all progress. */
async function up(state: StateFolder, words: Words): Promise<'started' | 'store-failed' | 'failed'> {
  await stopShop(state);
  const [program, ...args] = [...cli, 'up', ...(await onFreePort(words)), '--detach', '--state', state.path];
  const child = spawn(program, args, { stdio: ['ignore', 2, 'pipe'] });
  let errors = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    errors += text;
    process.stderr.write(text);
  });
  const [exitCode] = (await once(child, 'close')) as unknown[];
  if (exitCode === 0) return 'started';
  return failedStoreMember.test(errors) ? 'store-failed' : 'failed';
}

/**
 * Starts the shop, unless it runs. The store has only settings, and only a start shows whether it is damaged. So a shop whose
 * store fails starts with an empty store. If that fails too, the store's data was not the cause, and it returns.
 */
export async function startRestored(state: StateFolder, words: Words, progress: Progress): Promise<void> {
  if (findLiveRun(state)?.phase === 'ready') return;
  const outcome = await up(state, words);
  if (outcome === 'started') return;
  await stopShop(state);
  const former = outcome === 'store-failed' ? setStoreAside(dataFolderOf(state)) : undefined;
  if (former !== undefined) {
    progress.line('! The shop has not started with its store, and now starts with an empty store.');
    if ((await up(state, words)) === 'started')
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
