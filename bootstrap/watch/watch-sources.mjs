// The watcher of `npm run dev` and `npm run deploy -- --watch`.
import { existsSync, realpathSync, watchFile } from 'node:fs';
import { relative } from 'node:path';
import watcher from '@parcel/watcher';

import { root } from '../shared/folders.mjs';

/** An editor or git writes several files at once. */
const QUIET_MS = 150;
const POLL_INTERVAL_MS = 500;
const SOURCES =
  /^((bootstrap|charts|examples|experiments|packages|proto|services|tools)\/|(Dockerfile|\.dockerignore|package(-lock)?\.json|tsconfig\.json)$)/;
const IGNORED = ['.git', '.tristate', '.programs', 'dist', 'generated', 'node_modules', 'tests'];
/** Documents, and the swap, backup and lock files of editors and file managers. */
export const WITHOUT_EFFECT = /(\.md|~|#|\/4913|\/\.[^/]*)$/;

/**
 * Calls `work` after each change of a source. Calls never overlap: changes during a call lead to one further call.
 * @param {(nextChange: AbortSignal) => Promise<void>} work must handle its own errors. A further call follows an abort.
 * @param {{ files?: readonly string[], folder?: string }} options further files in any place, and the folder of the clone
 * @returns {Promise<() => void>} a function that requests a call without a change
 */
export async function watchSources(work, { files = [], folder = root } = {}) {
  let timer;
  let isQueued = false;
  let hasNewFolder = false;
  let nextChange = new AbortController();
  let running = Promise.resolve();
  const enqueue = () => {
    if (isQueued) return;
    isQueued = true;
    nextChange.abort();
    running = running.then(async () => {
      // On Linux, the library misses the folders within a new folder, as after `cp -r` or a switch of the git branch.
      while (hasNewFolder) {
        hasNewFolder = false;
        await subscription.unsubscribe();
        subscription = await subscribe();
      }
      isQueued = false;
      nextChange = new AbortController();
      return work(nextChange.signal);
    });
  };
  const request = () => {
    clearTimeout(timer);
    timer = setTimeout(enqueue, QUIET_MS);
  };
  const realFolder = realpathSync(folder);
  const isSource = (path) => SOURCES.test(path) && !WITHOUT_EFFECT.test(path);
  const onEvents = (error, events = []) => {
    const changes = events.filter(({ path }) => isSource(relative(realFolder, path)));
    hasNewFolder ||= changes.some(({ path, type }) => type !== 'delete' && existsSync(`${path}/`));
    // An error means that the system has dropped events.
    if (error || changes.length > 0) request();
  };
  const subscribe = () => watcher.subscribe(realFolder, onEvents, { ignore: IGNORED });
  let subscription = await subscribe();
  for (const file of files) watchFile(file, { interval: POLL_INTERVAL_MS }, request);
  return request;
}
