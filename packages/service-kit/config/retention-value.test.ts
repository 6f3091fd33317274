import { expect, test } from '@jest/globals';
import { retention } from './retention-value.js';

test('a retention is a duration or forever', () => {
  expect(['10s', '1h30m', '7d', 'forever'].map((text) => retention.parse(text))).toEqual([
    10_000,
    5_400_000,
    604_800_000,
    Infinity,
  ]);
});

test.each(['9s', '0', '86400', '-1d', 'never', ''])('the retention "%s" is refused', (text) => {
  expect(() => retention.parse(text)).toThrow('at least 10s');
});
