// `npm run dev`: the shop and its console. After each change of a source, it restarts the processes that the change affects.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { requireNode } from './shared/node-version.mjs';

requireNode();
(await import('./shared/safe-output.mjs')).printSafely();
const { hashFiles, listFiles, root } = await import('./shared/folders.mjs');
const { explainIfAsked, prepareInspector, useFreeInspectorPorts } = await import('./watch/inspect.mjs');
const { newProgress } = await import('./shared/progress.mjs');
const { runCommand, tell } = await import('./shared/run-command.mjs');
const { compileOnly, findBuildWork, setUpWithServers } = await import('./build/set-up.mjs');

explainIfAsked(process.argv.slice(2));
useFreeInspectorPorts();
const progress = newProgress();
const hashBuildTools = () => hashFiles([...listFiles('bootstrap', '.mjs'), 'package-lock.json']);
const loadedBuildTools = hashBuildTools();
await setUpWithServers(progress, { verbose: true, buildsApart: true }).catch(tell);
// These modules need the packages and the build.
const { Reloader } = await import('./watch/reloader.mjs');
const { watchSources } = await import('./watch/watch-sources.mjs');

const { args, env } = await prepareInspector(process.argv.slice(2)).catch(tell);
const up = [join(root, 'bootstrap/cli.mjs'), 'up', ...args];
const reloader = new Reloader(args, progress);
let isStopping = false;
/** The launcher's process. Undefined while a shop that has failed to start waits for a fix. */
let shop;

const request = await watchSources(
  (nextChange) =>
    deliver(nextChange).catch((error) => {
      if (!isStopping && !nextChange.aborted)
        progress.line(`! ${error.message}\n  Waiting for the next change.`);
    }),
  { files: reloader.valuesFiles },
);
startShop({ isFirst: true });
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(name, () => {
    isStopping = true;
    if (shop === undefined) process.exit(0);
    // The terminal's Ctrl-C reaches the shop by itself; this process lives until it has stopped.
    if (name !== 'SIGINT') shop.kill(name);
  });
// A file was saved during the first build.
if (findBuildWork()) request();
// Loads the compilers' modules, for which the first save would otherwise wait.
await import('./build/compile.mjs');

function startShop({ isFirst }) {
  reloader.noteStart();
  shop = spawn(process.execPath, ['--enable-source-maps', ...up], {
    stdio: 'inherit',
    env: { ...process.env, ...env, ...reloader.environment },
  });
  shop.on('exit', (code) => {
    shop = undefined;
    if (isFirst || isStopping || code === 0) process.exit(code ?? 1);
    progress.line('! The shop has ended. It starts again after the next change.');
  });
}

/**
 * Services run from their modules, and restart before the bundles are built, which takes several times as long. The
 * next change interrupts that build.
 * @param {AbortSignal} nextChange
 */
async function deliver(nextChange) {
  const build = () =>
    runCommand(process.execPath, ['bootstrap/build.mjs'], { cwd: root, signal: nextChange });
  // The compiler in this process is outdated after a change of bootstrap/ or of the packages.
  await (hashBuildTools() === loadedBuildTools ? compileOnly(progress) : build());
  await reloader.waitForStart(() => shop !== undefined);
  nextChange.throwIfAborted();
  reloader.warnOfEditedMigrations();
  if (shop !== undefined && !reloader.isLauncherOutdated()) {
    await reloader.restartOutdated(nextChange);
    await build();
    await reloader.restartOutdated(nextChange);
    return progress.line('Watching for changes.');
  }
  await build();
  // A mistake in the values leaves the running shop alone.
  await runCommand(process.execPath, [...up, '--dry-run']);
  progress.line('This change affects the launcher, so the whole shop restarts.');
  if (shop?.removeAllListeners('exit').kill('SIGTERM')) await once(shop, 'exit');
  if (isStopping) process.exit(0);
  startShop({ isFirst: false });
}
