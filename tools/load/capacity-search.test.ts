import { expect, test } from '@jest/globals';
import {
  boundsOf,
  estimateThroughput,
  isWarmingUp,
  judgeProbe,
  nextRate,
  rangeOf,
} from './capacity-search.js';
import { newCounts } from './load-result.js';

function search(capacity: number, estimate: number, maxRate = 20_000, spoiledProbes = 0) {
  const probes: { rate: number; answered: number; verdict: 'served' | 'slow' }[] = [];
  for (
    let rate = nextRate(estimate, probes, maxRate);
    rate !== undefined;
    rate = nextRate(estimate, probes, maxRate)
  )
    probes.push({
      rate,
      answered: Math.min(rate, capacity),
      verdict: rate <= capacity && probes.length >= spoiledProbes ? 'served' : 'slow',
    });
  return { found: boundsOf(probes).served?.rate ?? 0, probes: probes.length };
}

test.each([
  [360, 330, 4],
  [360, 400, 4],
  [360, 120, 10],
  [360, 1_000, 10],
  [3, 3, 4],
])(
  'a capacity of %d is found within 13 %% from the estimate %d, in at most %d probes',
  (capacity, estimate, most) => {
    const { found, probes } = search(capacity, estimate);
    expect(found).toBeLessThanOrEqual(capacity);
    expect(found).toBeGreaterThanOrEqual(capacity / 1.13);
    expect(probes).toBeLessThanOrEqual(most);
  },
);

test.each([
  [[10, 20, 30, 40, 50, 60], true],
  [[10, 20, 50, 52, 49, 55], false],
  [[60, 50, 40, 30, 20, 10], false],
  [[0, 0, 0, 0, 0, 0], false],
  [[10, 90], false],
])('with %j responses in successive seconds, the warm-up goes on: %s', (counts, expected) => {
  expect(isWarmingUp(counts)).toBe(expected);
});

test.each([1, 2, 3])(
  'a disturbance that spoils the first %d probes costs at most a quarter',
  (spoiledProbes) => {
    expect(search(360, 340, 20_000, spoiledProbes).found).toBeGreaterThanOrEqual(0.75 * 360);
  },
);

test.each([
  ['100+ 110+ 121- 133-', 100, 133],
  ['100+ 110- 121+ 133-', 100, 133],
  ['90+ 100- 110- 121+ 133-', 90, 133],
  ['100+ 110+', 100, null],
  ['1- 2-', 0, 2],
])('the probes %s, of which + were served, support the range from %s to %s', (text, min, max) => {
  const probes = text
    .split(' ')
    .map((one) => ({ rate: parseInt(one), verdict: one.endsWith('+') ? 'served' : 'slow' }));
  expect(rangeOf(probes)).toEqual({ min, max });
});

test.each([
  ['160+ 170+', 160],
  ['3- 150+ 170+', 150],
  ['40- 55- 3- 170+', 55],
])('after the closed loops %s, of which + were undisturbed, the search starts at %d', async (text, start) => {
  const loops = text
    .split(' ')
    .map((one) => ({ rate: parseInt(one), verdict: one.endsWith('+') ? 'served' : 'slow' }));
  expect(await estimateThroughput(() => Promise.resolve(loops.shift()))).toBe(start);
});

test('the search ends at a shop that serves nothing, and at the highest rate', () => {
  expect([search(0, 100).found, search(Infinity, 100, 200).found]).toEqual([0, 200]);
});

test.each([
  [[10, 10, 10, 10], 1, 'served'],
  [[10, 10, 10, 10], 2, 'failing'],
  [[10, 600, 10, 10], 0, 'slow'],
  [[50, 150, 250, 350], 0, 'queueing'],
])('latencies of %j ms in successive seconds, with %d %% errors: %s', (latencies, errors, verdict) => {
  const total = { ...newCounts(), due: 100, errors: { timeout: errors } };
  const seconds = latencies.map((ms) => {
    const second = newCounts();
    for (const { latency } of [second, total]) latency.record(ms * 1_000);
    return second;
  });
  const orders = { confirmed: 0, pending: 0, rejected: 0, rejectedByReason: {} };
  const rates = { asked: 25, sent: 25, answered: 25 };
  expect(judgeProbe(25, { total, seconds, rates, orders }, 500).verdict).toBe(verdict);
});
