import { expect, test } from '@jest/globals';
import { defaultRetry, pauseBeforeRetryMs } from './retry-policy.js';

const policy = { ...defaultRetry, attempts: 10, backoffMs: 200 };

test.each([
  [policy, 1, 0, 100],
  [policy, 3, 0, 400],
  [policy, 9, 0, 5_000],
  [policy, 10, 0, undefined],
  [policy, 1, 1_000, 1_100],
  [policy, 1, 60_000, undefined],
  [{ ...policy, obeysRetryAfter: false }, 1, 60_000, 100],
])(
  '%j after %d attempts and Retry-After %d ms: the mean pause is %s',
  (one, attempts, retryAfterMs, pauseMs) => {
    expect(pauseBeforeRetryMs(one, attempts, retryAfterMs, 0.5)).toBe(pauseMs);
  },
);
