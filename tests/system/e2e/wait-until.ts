import { setTimeout as delay } from 'node:timers/promises';

const POLL_INTERVAL_MS = 50;

/**
 * Polls until the result is defined, and returns it. After the timeout, the error contains the missing event
 * `what` and the last `state`.
 */
export async function waitUntil<Result>(
  what: string,
  deadlineMs: number,
  ask: () => Promise<Result | undefined> | Result | undefined,
  state: () => string = () => '',
): Promise<Result> {
  const endsAt = performance.now() + deadlineMs;
  for (;;) {
    const result = await ask();
    if (result !== undefined) return result;
    if (performance.now() > endsAt)
      throw new Error(`${what} did not happen within ${deadlineMs} ms. ${state()}`);
    await delay(POLL_INTERVAL_MS);
  }
}
