// The watcher of `npm run dev` and `npm run deploy -- --watch`.
import { realpathSync, watchFile } from 'node:fs';
import { relative } from 'node:path';
import watcher from '@parcel/watcher';

import { root } from './folders.mjs';

/** An editor or git writes several files at once. */
const QUIET_MS = 150;
const POLL_INTERVAL_MS = 500;
const SOURCES =
  /^((bootstrap|charts|examples|experiments|packages|proto|services|tools)\/|(Dockerfile|\.dockerignore|package(-lock)?\.json|tsconfig\.json)$)/;
/** Documents, and the swap, backup and lock files of editors and file managers. */
const WITHOUT_EFFECT = /(\.md|~|#|\/4913|\/\.[^/]*)$/;

/**
 * Calls `work` after each change of a source. Calls never overlap: changes during a call lead to one further call.
 * @param {() => Promise<void>} work must handle its own errors
 * @param {{ files?: readonly string[], folder?: string }} options further files in any place, and the folder of the clone
 * @returns {Promise<() => void>} a function that requests a call without a change
 */
export async function watchSources(work, { files = [], folder = root } = {}) {
  let timer;
  let isQueued = false;
  let running = Promise.resolve();
  const enqueue = () => {
    if (isQueued) return;
    isQueued = true;
    running = running.then(() => {
      isQueued = false;
      return work();
    });
  };
  const request = () => {
    clearTimeout(timer);
    timer = setTimeout(enqueue, QUIET_MS);
  };
  const realFolder = realpathSync(folder);
  const isSource = (path) => SOURCES.test(path) && !WITHOUT_EFFECT.test(path);
  await watcher.subscribe(
    realFolder,
    (error, events) => {
      // An error means that the system has dropped events.
      if (error || events.some(({ path }) => isSource(relative(realFolder, path)))) request();
    },
    { ignore: ['.git', '.tristate', '.programs', 'dist', 'generated', 'node_modules', 'tests'] },
  );
  for (const file of files) watchFile(file, { interval: POLL_INTERVAL_MS }, request);
  return request;
}
