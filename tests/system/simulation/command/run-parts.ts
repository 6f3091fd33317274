import { Worker } from 'node:worker_threads';
import type { Part, Result } from './protocol-results.js';

/** Runs parts of campaigns on several cores. `done` receives each result, and returns true to stop early. */
export async function runParts(
  parts: readonly Part[],
  workers: number,
  done: (result: Result) => 'go-on' | 'stop',
): Promise<void> {
  const queue = [...parts];
  let isStopped = false;
  const run = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL('./worker.js', import.meta.url));
      const next = (): void => {
        const part = isStopped ? undefined : queue.shift();
        if (part !== undefined) worker.postMessage(part);
        else worker.terminate().then(() => resolve(), reject);
      };
      worker.on('error', reject);
      worker.on('message', (result: Result) => {
        if (done(result) === 'stop') isStopped = true;
        next();
      });
      next();
    });
  await Promise.all(Array.from({ length: workers }, run));
}
