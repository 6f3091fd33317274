import { describe, expect, test } from '@jest/globals';
import { defaultRetry } from '../retry-policy.js';
import { uniform } from '../schedule/request-mix.js';
import { Retries } from './retries.js';

/**
 * Plays 2 s of warm-up and 5 s of load, at 100 requests a second and with a budget of 10 %. From the first second on, a
 * fault delays 5 % of the requests. The share `lateShare` of all requests outlasts the hedge's delay without a fault.
 */
function play(seed: number, lateShare: number) {
  const retries = new Retries({ ...defaultRetry, budget: 0.1 }, seed, { now: () => 0 }, () => undefined);
  const counts = { hedges: 0, delayedWithoutHedge: 0 };
  for (let number = -200; number < 500; number++) {
    retries.noteRequest({ dueMs: number * 10 });
    const isDelayed = number >= 100 && uniform(seed, number, 0) < 0.05;
    if (number < 0 || (!isDelayed && uniform(seed, number, 1) >= lateShare)) continue;
    if (retries.spendBudget()) counts.hedges += 1;
    else if (isDelayed) counts.delayedWithoutHedge += 1;
  }
  return counts;
}

describe.each([1, 2, 3, 4, 5])('a budget for hedges, with the seed %i', (seed) => {
  test('is spent, but never exceeded, if many requests are late', () => {
    expect(play(seed, 0.5).hedges).toBeGreaterThanOrEqual(49);
    expect(play(seed, 0.5).hedges).toBeLessThanOrEqual(50);
  });

  test('covers every delayed request if ordinary requests end before their hedge', () => {
    expect(play(seed, 0).hedges).toBeGreaterThan(5);
    expect(play(seed, 0).delayedWithoutHedge).toBe(0);
  });

  test('leaves the delay in the p99 if a quarter of the ordinary requests are hedged too', () => {
    expect(play(seed, 0.25).delayedWithoutHedge).toBeGreaterThan(5);
  });
});
