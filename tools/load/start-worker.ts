import { fork } from 'node:child_process';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import type { WorkerPlan } from './load-plan.js';
import type { WorkerMessage } from './worker-message.js';

const program = join(import.meta.dirname, 'load-worker.js');

export interface RunningWorker {
  /** Resolves after the last message, and rejects if the worker ends before it. */
  readonly ended: Promise<void>;
  /** Asks for the last message now. Absent if the worker cannot end early. */
  finish?(): void;
  kill(): void;
}

export type StartWorker = (plan: WorkerPlan, onMessage: (message: WorkerMessage) => void) => RunningWorker;

/** Starts a worker on this machine. */
export function forkWorker(plan: WorkerPlan, onMessage: (message: WorkerMessage) => void): RunningWorker {
  const child = fork(program, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], serialization: 'advanced' });
  const ended = new Promise<void>((resolve, reject) => {
    let isComplete = false;
    child.on('message', (message: WorkerMessage) => {
      if (!isComplete) onMessage(message);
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
  // A worker that has already ended cannot receive the message.
  const finish = (): void => void child.send('finish', () => undefined);
  return { ended, finish, kill: () => void child.kill('SIGKILL') };
}
