import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { returnMemorySoon } from './return-memory.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/**
 * Simulates a machine with two cores, on which the process and the machine are busy until the given times. Returns the
 * times at which `returnMemorySoon` collects garbage.
 */
function collections(processWorksUntilMs: number, machineWorksUntilMs: number): number[] {
  const times: number[] = [];
  const readCpu = () => {
    const nowMs = performance.now();
    const busy = 2 * Math.min(nowMs, machineWorksUntilMs);
    return { ofProcess: Math.min(nowMs, processWorksUntilMs) / 2, busy, idle: 2 * nowMs - busy };
  };
  returnMemorySoon(readCpu, () => void times.push(performance.now()));
  jest.runAllTimers();
  return times;
}

it.each([
  ['the process', 20_000, 0],
  ['the machine', 0, 20_000],
])('collects once, and not while %s works', (_, processMs, machineMs) => {
  const times = collections(processMs, machineMs);
  expect(times).toHaveLength(1);
  expect(times[0]).toBeGreaterThan(20_000);
});

it('gives up on a machine that stays busy', () => {
  expect(collections(0, Infinity)).toEqual([]);
});
