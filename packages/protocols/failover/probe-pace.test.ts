import { expect, test } from '@jest/globals';
import { timings } from './cluster.js';
import { graceMs, ProbePace, probeTimings } from './probe-pace.js';

test('two probes of a resting process fit into one lease, with time for a late response', () => {
  expect(2 * probeTimings.restingMs + timings.renewMs).toBeLessThan(timings.leaseMs);
});

test('only the lease of a resting process has a grace period', () => {
  const pace = new ProbePace();
  pace.wake(0);
  pace.proven(2_000, 0);
  expect([pace.isResting(1_999), pace.graceUntilMs]).toEqual([false, -Infinity]);
  pace.proven(3_500, 2_000);
  expect([pace.isResting(2_000), pace.graceUntilMs]).toEqual([true, 3_500 + graceMs]);
});

test('a lease that would not outlast the next rest calls for frequent probes', () => {
  const pace = new ProbePace();
  expect([pace.proven(1_500, 0), pace.proven(1_500, 1_000)]).toEqual([true, false]);
});
