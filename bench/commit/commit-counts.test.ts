import { expect, test } from '@jest/globals';
import { countsBetween } from './commit-counts.js';

test('divides the counts by the number of orders', () => {
  const before = { logWrites: 10, logRecords: 20, messages: 100, walFlushes: 50 };
  const after = { logWrites: 15, logRecords: 40, messages: 220, walFlushes: 90 };
  expect(countsBetween(before, after, 10)).toEqual({
    logWrites: 0.5,
    logRecords: 2,
    messages: 12,
    walFlushes: 4,
  });
});
