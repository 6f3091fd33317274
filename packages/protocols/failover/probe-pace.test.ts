import { expect, test } from '@jest/globals';
import { timings } from './timings.js';
import { graceMs, ProbePace, probeTimings } from './probe-pace.js';

test('two probes of a resting process fit into one lease, with time for a late response', () => {
  expect(2 * probeTimings.restingMs + timings.renewMs).toBeLessThan(timings.leaseMs);
});

test('a lease that counts from a probe of a rest has a grace period, and a later lease has none', () => {
  const pace = new ProbePace();
  pace.proven(1_200, 0);
  expect(pace.graceUntilMs).toBe(1_200 + graceMs);
  pace.wake(900);
  pace.proven(2_100, 900);
  expect([pace.isResting(2_899), pace.graceUntilMs]).toEqual([false, 2_100 + graceMs]);
  pace.proven(3_400, 1_400);
  expect([pace.isResting(2_900), pace.graceUntilMs]).toEqual([true, 2_100 + graceMs]);
});

test('a grace period ends no later than the lease of a busy process', () => {
  const pace = new ProbePace();
  pace.proven(1_500, 0);
  expect(pace.graceUntilMs).toBe(2_000);
});

test('statements begin to wait shortly before a grace period', () => {
  const pace = new ProbePace();
  pace.proven(1_500, 0);
  expect([1_300, 1_450, 1_800].map((nowMs) => pace.needsProof(1_500, nowMs))).toEqual([false, true, true]);
  pace.endGrace();
  expect(pace.needsProof(1_500, 1_450)).toBe(false);
});

test('a lease that would not outlast the next rest calls for frequent probes', () => {
  const pace = new ProbePace();
  expect([pace.proven(1_500, 0), pace.proven(1_500, 1_000)]).toEqual([true, false]);
});
