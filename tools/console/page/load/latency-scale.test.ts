import { expect, test } from '@jest/globals';
import type { LoadFigures } from '../labs/load/load-figures.js';
import { decadesOf, labelledSeconds, latencyPath } from './latency-scale.js';

/** Only the fields that the chart reads. */
const seconds = [
  { p50Ms: 1, p99Ms: 10 },
  { p50Ms: 10, p99Ms: 2_000 },
  { p50Ms: 0, p99Ms: 0 },
  undefined,
].concat({ p50Ms: 100, p99Ms: 100 }) as unknown as LoadFigures['seconds'];

test('the scale has whole decades, also without a latency', () => {
  expect(decadesOf([])).toEqual([2, 1, 0]);
  expect(decadesOf([], seconds)).toEqual([4, 3, 2, 1, 0]);
});

test('a second without a response is a gap in the line', () =>
  expect(latencyPath(seconds, 'p50Ms', 4)).toBe('M0.5 4L1.5 3M4.5 2'));

test('at most eight seconds have a text', () => {
  expect(labelledSeconds(3)).toEqual([0, 1, 2]);
  expect(labelledSeconds(10)).toEqual([0, 2, 4, 6, 8]);
  expect(labelledSeconds(600)).toEqual([0, 120, 240, 360, 480]);
});
