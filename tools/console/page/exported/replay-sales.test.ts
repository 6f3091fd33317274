import { expect, test } from '@jest/globals';
import { replaySales } from './replay-sales.js';

const open = { success: 12, failure: 0, timeout: 0 };
const closed = { success: 0, failure: 8, timeout: 4 };
const before = { confirmedOrders: 10, failedRequests: 3, failedBehindBalancer: 0, seconds: [open] };
const after = { ...before, confirmedOrders: 14, failedRequests: 15, seconds: [open, open, closed, open] };

test('the counter runs from one recorded tally to the next, and stands still while the shop is closed', () => {
  const tallies = [0, 1, 2, 3].map((atSeconds) => replaySales(before, after, 3, atSeconds));
  expect(tallies.map(({ confirmedOrders }) => confirmedOrders)).toEqual([10, 12, 12, 14]);
  expect(tallies.map(({ failedRequests }) => failedRequests)).toEqual([3, 3, 15, 15]);
  expect(tallies.map(({ seconds }) => seconds.length)).toEqual([1, 2, 3, 4]);
});
