import { expect, it } from '@jest/globals';
import { firstReturnSeconds, recoverySeconds } from './stall-result.js';

it.each([
  ['at once', [150, 100, 85, 115, 100, 100], 0, 0],
  ['after two seconds', [0, 40, 120, 100, 100, 100], 2, 2],
  ['only after a relapse', [200, 100, 100, 10, 100, 100], 0, 4],
  ['only for a while', [200, 100, 100, 100, 100, 20], 0, 6],
  ['never', [0, 0, 50, 50, 50, 50], 6, 6],
])('a shop recovers %s', (_, confirmed, first, lasting) => {
  expect(firstReturnSeconds(confirmed, 100)).toBe(first);
  expect(recoverySeconds(confirmed, 100)).toBe(lasting);
});
