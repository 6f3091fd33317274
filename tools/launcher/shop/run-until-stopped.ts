import type { Progress } from '#bootstrap/shared/progress.mjs';

import { Failure } from '#client/failure.js';
import { describeSystemError } from '#client/system-error.js';
import { startedDetached, tellStarter } from '../supervisor/detach.js';
import { whenDevEnds } from '../system/under-dev.js';
import type { Launcher, StartedLauncher } from './launcher.js';
import { shrinkHeap } from '../system/memory.js';

/** A second signal within this time is the same Ctrl-C, forwarded by npm. */
const sameSignalMs = 500;
const keepAliveIntervalMs = 3_600_000;

/** Starts a shop, keeps it running until a signal comes or its state folder is lost, and stops it in order. */
export async function runUntilStopped(
  launcher: Launcher,
  progress: Progress,
  onReady: (started: StartedLauncher) => void,
): Promise<void> {
  const stopped = Promise.race([
    onSignal(launcher, progress).then(() => ({ exitCode: 0 })),
    whenDevEnds().then(() => ({ exitCode: 0 })),
    launcher.folderLost.then(() => ({ exitCode: 1 })),
  ]);
  // The terminal may be closed when the last lines are printed.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  let outcome: { started: StartedLauncher } | undefined;
  try {
    const started = launcher.start().then((result) => ({ started: result }));
    outcome = await Promise.race([started, stopped.then(() => undefined)]);
  } catch (error) {
    const text = error instanceof Failure ? error.message : describeSystemError(error);
    if (text !== undefined) tellStarter({ kind: 'failed', text });
    throw error;
  } finally {
    // The listener would prevent the end of the process after a failed start.
    process.removeAllListeners('disconnect');
  }
  if (outcome) {
    onReady(outcome.started);
    tellStarter({ kind: 'ready' });
    void shrinkHeap();
    // Signal listeners do not keep Node running. Without this timer, the launcher would exit while all its processes
    // are down, for example when `process kill --for` hits the only process of a shop with an external database.
    const keepAlive = setInterval(() => undefined, keepAliveIntervalMs);
    await stopped;
    clearInterval(keepAlive);
  }
  try {
    await progress.step('stop', () => launcher.stop());
  } catch (error) {
    // All processes must end after any error.
    launcher.kill();
    throw error;
  }
  process.exit((await stopped).exitCode);
}

/** Resolves at the first signal. A later one kills all processes. */
function onSignal(launcher: Launcher, progress: Progress): Promise<void> {
  return new Promise((resolve) => {
    let firstAtMs: number | undefined;
    const receive = (): void => {
      const now = performance.now();
      if (firstAtMs === undefined) {
        firstAtMs = now;
        resolve();
      } else if (now - firstAtMs > sameSignalMs) {
        progress.line('! killed all processes');
        launcher.kill();
      }
    };
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, receive);
    // The command that started the shop in the background ended before the shop was ready.
    if (startedDetached) process.once('disconnect', receive);
  });
}
