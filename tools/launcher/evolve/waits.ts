import { Failure } from '#client/failure.js';

/** A wait has exceeded its limit. packages/protocols/evolve/step.ts states where the step then continues. */
export class Late extends Failure {}

/** Shows what a phase is doing. */
export type Report = (text: string) => void;

/** Ends the wait for work that has no signal of its own. The undo of the step ends the work itself. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
