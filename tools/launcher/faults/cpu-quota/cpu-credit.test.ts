import { expect, test } from '@jest/globals';
import { CpuCredit, maxStopMs, minRunMs } from './cpu-credit.js';

/** A minute of a machine that would use `demand` cores. */
function simulate(cores: number, demand: number) {
  const credit = new CpuCredit(cores);
  let [nowMs, usedMs, maxStoppedMs] = [0, 0, 0];
  for (let step = credit.spend(0, 0); nowMs < 60_000;) {
    const [stopMs, runMs] = step.action === 'stop' ? [step.forMs, minRunMs] : [0, step.forMs];
    nowMs += stopMs + runMs;
    usedMs += demand * runMs;
    maxStoppedMs = Math.max(maxStoppedMs, stopMs);
    step = credit.spend(demand * runMs, stopMs + runMs);
  }
  return { usedCores: usedMs / nowMs, maxStoppedMs };
}

test.each([
  [0.05, 1],
  [0.2, 0.3],
  [0.2, 4],
  [1.5, 2],
])('a machine with %d cores that wants %d gets its quota', (cores, demand) =>
  expect(simulate(cores, demand).usedCores / cores).toBeCloseTo(1, 1),
);

test('a machine below its quota is never stopped', () => expect(simulate(0.2, 0.19).maxStoppedMs).toBe(0));

test('no stop is long enough for a missed lease', () =>
  expect(simulate(0.05, 16).maxStoppedMs).toBe(maxStopMs));
