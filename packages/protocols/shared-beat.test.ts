import { expect, it } from '@jest/globals';
import { untilSharedBeatMs } from './shared-beat.js';

it.each([
  ['at a beat', 1_000, 200],
  ['after a late timer', 1_030, 170],
  ['after a timer that expired early, which must not run twice', 999, 201],
])('the next shared beat %s', (_, wallClockMs, leftMs) => {
  expect(untilSharedBeatMs(wallClockMs, 200)).toBe(leftMs);
});
