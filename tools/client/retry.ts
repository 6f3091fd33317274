import { setTimeout as delay } from 'node:timers/promises';

import type { Answer } from './front-door-client.js';

const minPauseMs = 50;
const maxPauseMs = 1_000;
/** After it, another attempt may reach an instance that responds. */
const maxAttemptMs = 15_000;

export interface RetriedAnswer {
  readonly answer: Answer;
  readonly attempts: number;
}

/**
 * Repeats a call while its outcome is unknown, or while the shop rejects it because of overload. Only for
 * idempotent calls, for example with an idempotency key.
 *
 * @param call makes one attempt, and gets the time that it may take
 * @param deadlineMs of the monotonic clock; the last response is returned then
 */
export async function callUntilAnswered(
  call: (timeoutMs: number) => Promise<Answer>,
  deadlineMs: number,
): Promise<RetriedAnswer> {
  let pauseMs = minPauseMs;
  for (let attempts = 1; ; attempts++) {
    const leftMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
    const answer = await call(Math.min(leftMs, maxAttemptMs));
    const retryAfterMs = answer.kind === 'unknown' ? pauseMs : answer.retryAfterMs;
    if (retryAfterMs === undefined || performance.now() + retryAfterMs >= deadlineMs)
      return { answer, attempts };
    await delay(retryAfterMs);
    pauseMs = Math.min(pauseMs * 2, maxPauseMs);
  }
}
