import { expect, test } from '@jest/globals';
import { twoPrimariesMs, type Confirmation } from './two-primaries.js';

const at = (dueMs: number, epoch: number, change: Partial<Confirmation> = {}): Confirmation => ({
  cluster: 0,
  epoch,
  dueMs,
  doneMs: dueMs + 10,
  ...change,
});

test('is the time for which a predecessor confirms orders beside the new primary', () => {
  expect(twoPrimariesMs([at(0, 1), at(3_000, 2), at(5_000, 1), at(9_010, 1), at(9_500, 2)])).toBe(6_000);
});

test('is 0 if each primary ends before the next one begins', () => {
  expect(twoPrimariesMs([at(0, 1), at(2_000, 1), at(3_000, 2), at(8_000, 3)])).toBe(0);
});

test('is 0 if only the response of the predecessor is late', () => {
  expect(twoPrimariesMs([at(0, 1, { doneMs: 4_000 }), at(3_000, 2)])).toBe(0);
});

test('compares only the primaries of one cluster', () => {
  expect(twoPrimariesMs([at(0, 2), at(5_000, 1, { cluster: 7 })])).toBe(0);
});
