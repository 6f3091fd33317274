import { expect, it } from '@jest/globals';
import { recoverySeconds } from './stall-result.js';

it.each([
  ['at once', [150, 100, 85, 115, 100, 100], 0],
  ['after two seconds', [0, 40, 120, 100, 100, 100], 2],
  ['only after a relapse', [200, 100, 100, 10, 100, 100], 4],
  ['never', [200, 100, 100, 100, 100, 20], 6],
])('a shop recovers %s', (_, confirmed, expected) => {
  expect(recoverySeconds(confirmed, 100)).toBe(expected);
});
