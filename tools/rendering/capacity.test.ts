import { expect, test } from '@jest/globals';
import { formatCapacity } from './capacity.js';

test.each([
  [{ min: 900, max: 1_200 }, '1,000 requests/s (between 900 and 1,200)'],
  [{ min: 900, max: null }, '1,000 requests/s or more'],
  [undefined, '1,000 requests/s'],
])('a capacity with the range %j is written as %s', (range, text) => {
  expect(formatCapacity({ rate: 1_000, range })).toBe(text);
});
