import { fork, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import { hasClientAddresses } from './client-addresses.js';
import type { LoadPlan, WorkerPlan } from './load-plan.js';
import { toResult, type LoadCounts, type LoadResult } from './load-result.js';
import { LoadTally } from './load-tally.js';
import type { WorkerMessage } from './worker-message.js';

const program = join(import.meta.dirname, 'load-worker.js');
/** Time for the start of all processes, before the first one sends. */
const startMs = 400;

export interface LoadProgress {
  /** Seconds since the start of the measurement; negative in the warm-up. */
  readonly atMs: number;
  /** Previous second, with almost all of its results; undefined in the warm-up. */
  readonly last: LoadCounts | undefined;
  readonly total: LoadCounts;
  /** By the second of their schedule. A late response still changes an earlier second. */
  readonly seconds: readonly LoadCounts[];
}

export interface RunOptions {
  /** Called once, before the warm-up, with the wall-clock time at which the measurement begins. */
  readonly onStart?: (beginsAtEpochMs: number) => void;
  /** Called about every second. */
  readonly onProgress?: (progress: LoadProgress) => void;
  /** Stops the load early. The measurements are discarded, and an error is thrown. */
  readonly signal?: AbortSignal;
  /** Called once, at this time of the measurement. */
  readonly during?: { readonly atMs: number; readonly act: () => void };
}

/** Sends a load from separate processes. Resolves after the last response or timeout. */
export async function runLoad(
  // A caller may spread its `Visitors` into the plan. Their passwords must reach no report.
  { customers: _sessions, ...asked }: LoadPlan & { readonly customers?: unknown },
  { onStart, onProgress, signal, during }: RunOptions = {},
): Promise<LoadResult> {
  const sharesAddress = asked.clients > 1 && !(await hasClientAddresses(asked.host, asked.clients));
  const plan = sharesAddress ? { ...asked, sharesAddress } : asked;
  signal?.throwIfAborted();
  const tally = new LoadTally();
  const beginsAtEpochMs = performance.timeOrigin + performance.now() + startMs + plan.warmUpMs;
  onStart?.(beginsAtEpochMs);
  const keyPrefix = `load-${randomBytes(6).toString('hex')}`;
  const workers = Array.from({ length: plan.workers }, (_, worker) =>
    startWorker({ ...plan, worker, keyPrefix, beginsAtEpochMs }, tally),
  );
  const kill = (): void => {
    for (const { child } of workers) child.kill('SIGKILL');
  };
  signal?.addEventListener('abort', kill);
  const untilActMs = startMs + plan.warmUpMs + (during?.atMs ?? 0);
  const acting = during && setTimeout(() => during.act(), untilActMs);
  const timer = setInterval(() => {
    const atMs = performance.timeOrigin + performance.now() - beginsAtEpochMs;
    const last = tally.second(Math.floor(atMs / 1000) - 1);
    onProgress?.({ atMs, last, total: tally.sofar, seconds: tally.bySecond });
  }, 1000);
  try {
    await Promise.all(workers.map(({ ended }) => ended));
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    clearInterval(timer);
    clearTimeout(acting);
    signal?.removeEventListener('abort', kill);
    kill();
  }
  return toResult(plan, tally.finish(Math.ceil(plan.durationMs / 1000)));
}

function startWorker(plan: WorkerPlan, tally: LoadTally): { child: ChildProcess; ended: Promise<void> } {
  const child = fork(program, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], serialization: 'advanced' });
  const ended = new Promise<void>((resolve, reject) => {
    let isComplete = false;
    child.on('message', (message: WorkerMessage) => {
      tally.add(message);
      if (message.kind === 'end') isComplete = true;
    });
    child.once('error', reject);
    // Unlike 'exit', this follows the last message.
    child.once('close', (code, signal) => {
      if (isComplete) resolve();
      else reject(new Failure(`A process of the load tester ended early with ${signal ?? code}.`));
    });
  });
  child.send(plan);
  return { child, ended };
}
