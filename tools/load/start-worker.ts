import { fork } from 'node:child_process';
import { once } from 'node:events';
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

export interface ForkedWorker {
  /** Resolves when the process has loaded its code, which takes seconds on a busy machine. */
  readonly ready: Promise<unknown>;
  readonly start: StartWorker;
  kill(): void;
}

/** Starts the process of a worker on this machine. It waits for its plan. */
export function forkWorker(): ForkedWorker {
  const child = fork(program, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], serialization: 'advanced' });
  let onMessage: (message: WorkerMessage) => void = () => undefined;
  const ended = new Promise<void>((resolve, reject) => {
    let isComplete = false;
    child.on('message', (message: WorkerMessage | 'ready') => {
      if (message === 'ready') return;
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
  // A worker that has already ended cannot receive a message. `ended` reports that.
  const send = (message: WorkerPlan | 'finish'): void => void child.send(message, () => undefined);
  const kill = (): void => void child.kill('SIGKILL');
  const start: StartWorker = (plan, listener) => {
    onMessage = listener;
    send(plan);
    return { ended, finish: () => send('finish'), kill };
  };
  return { ready: Promise.race([once(child, 'message'), ended]), start, kill };
}
