import { expect, test } from '@jest/globals';
import { outcomeOf } from './attempt-outcome.js';
import type { Attempt } from './shop.js';

const answered = (status: number, code?: string): Attempt => ({
  ended: 'response',
  afterMs: 5,
  status,
  code,
});

test('an internal error does not show whether the order exists', () => {
  expect(outcomeOf(answered(500))).toBe('timeout');
  expect(outcomeOf(answered(503, 'upstream-unavailable'))).toBe('timeout');
  expect(outcomeOf(answered(409))).toBe('failure');
});

test('an attempt that did not reach the order leaves an unknown outcome unknown', () => {
  for (const attempt of [
    { ended: 'unreachable', afterMs: 1 } as const,
    answered(429),
    answered(503, 'no-primary'),
  ]) {
    expect(outcomeOf(attempt)).toBe('failure');
    expect(outcomeOf(attempt, 'timeout')).toBe('timeout');
  }
  expect(outcomeOf(answered(409), 'timeout')).toBe('failure');
  expect(outcomeOf(answered(201), 'timeout')).toBe('success');
});
