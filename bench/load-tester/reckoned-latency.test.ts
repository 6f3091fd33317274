import { expect, test } from '@jest/globals';
import { reckonedQuantileMs } from './reckoned-latency.js';

// 100 requests at intervals of 10 ms, to a server that takes 1 ms, and is paused for the first 500 ms.
const requests = Array.from({ length: 100 }, (_, index) => ({
  number: 7 + index,
  doneMs: Math.max(500, index * 10) + 1,
}));

test('includes the waiting time of all requests that were due during a pause', () => {
  expect(reckonedQuantileMs(requests, 100, 7, 1)).toBe(501);
  expect(reckonedQuantileMs(requests, 100, 7, 0.99)).toBe(491);
  expect(reckonedQuantileMs(requests, 100, 7, 0.5)).toBe(1);
});

test('has no quantile without values', () => {
  expect(reckonedQuantileMs([], 100, 0, 0.5)).toBeNaN();
});
