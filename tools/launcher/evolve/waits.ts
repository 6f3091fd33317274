import { Failure } from '#client/failure.js';

/**
 * Thrown when a wait times out. Unlike other failures, a timeout in a pause makes the step try the pause again instead
 * of undoing the step. `afterTimeout` in packages/protocols/evolve/step.ts has the rule for each phase.
 */
export class Late extends Failure {}

/** Shows the user a line of progress for the current phase. With `isHeldUp`, the line names an obstacle. */
export type Report = (text: string, isHeldUp?: boolean) => void;

/** Rejects when `signal` aborts. This does not cancel `work`; undoing the step does. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
