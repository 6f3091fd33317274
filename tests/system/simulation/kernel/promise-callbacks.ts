/**
 * Node's function that runs all due promise callbacks. Waiting for the next turn of the event loop has the same
 * effect, and takes ten times as long as a whole event of a schedule.
 */
const { _tickCallback: runDue } = process as unknown as { readonly _tickCallback: () => void };

/** Runs all due promise callbacks, and those that they cause. Works only inside of `inOwnTurn`. */
export function runPromiseCallbacks(): void {
  runDue();
}

/** Runs `work` in a turn of the event loop of its own, where `runPromiseCallbacks` works. */
export function inOwnTurn<Result>(work: () => Result): Promise<Result> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    });
  });
}

/** @throws Error outside of `inOwnTurn` */
export function requireOwnTurn(): void {
  let hasRun = false;
  queueMicrotask(() => (hasRun = true));
  runPromiseCallbacks();
  if (!hasRun) throw new Error('A schedule runs asynchronous code: call it inside of inOwnTurn');
}
