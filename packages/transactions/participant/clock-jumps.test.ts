import { expect, it } from '@jest/globals';
import { hasJumped } from './clock-jumps.js';

const earlier = { clockMs: 50_000, sentAtMs: 0, receivedAtMs: 10 };

it.each([
  ['runs on', 50_500, 510, false],
  ['is read at the end of a slow query', 59_000, 9_010, false],
  ['is read at the start of a slow query', 50_500, 9_010, false],
  ['jumps ahead', 53_500, 510, true],
  ['jumps back', 47_500, 510, true],
])('notices jumps only: a clock that %s', (_, clockMs, receivedAtMs, expected) => {
  expect(hasJumped(earlier, { clockMs, sentAtMs: 500, receivedAtMs })).toBe(expected);
});
