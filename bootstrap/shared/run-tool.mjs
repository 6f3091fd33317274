import { requireNode } from './node-version.mjs';

/**
 * Brings everything up to date and hands the arguments to a command line of the build. `usesParts` tells whether
 * these arguments need nginx and Redis.
 */
export async function runTool(
  entry,
  { usesParts, toStderr = true, verbose = false, args = process.argv.slice(2) },
) {
  requireNode();
  (await import('./safe-output.mjs')).printSafely();
  (await import('./own-command.mjs')).printOwnCommand();
  const isForShop = entry.startsWith('bundle/');
  const needsParts = usesParts(args);
  // Loading the set-up would take a tenth of a short command's time.
  const isReady = isForShop && !needsParts && (await import('../build/set-up-note.mjs')).isNoteCurrent();
  if (!isReady) await prepare(args, { needsParts, toStderr, verbose, isForShop });
  const { main } = await import(`../../dist/${entry}`);
  // A service runs by itself.
  await main?.(args);
}

/**
 * @param {string[]} args
 * @param {{ needsParts: boolean, toStderr: boolean, verbose: boolean, isForShop: boolean }} options
 */
async function prepare(args, { needsParts, toStderr, ...options }) {
  const { newProgress } = await import('./progress.mjs');
  const { tell } = await import('./run-command.mjs');
  const { setUp, setUpWithServers } = await import('../build/set-up.mjs');

  // Only a command's own result belongs on its output.
  const progress = newProgress(toStderr ? { stream: process.stderr } : {});
  try {
    if (needsParts) await setUpWithServers(progress, { ...options, buildsApart: true, stage: stageOf(args) });
    else await setUp(progress, options);
  } catch (error) {
    tell(error);
  }
}

/** @param {string[]} args @returns {number | undefined} the stage that `up` is asked for */
function stageOf(args) {
  const stage = /^up .*--stage[ =](\d+)/.exec(args.join(' '))?.[1];
  return stage === undefined ? undefined : Number(stage);
}
