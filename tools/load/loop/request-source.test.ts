import { expect, test } from '@jest/globals';
import { RunSchedule } from './request-source.js';

function dueTimes(seed: number, worker = 0, workers = 1) {
  const loop = {
    kind: 'open',
    shape: { kind: 'constant', rate: 1_000 },
    connections: 1,
    arrivals: 'random',
  } as const;
  const schedule = new RunSchedule(loop, { durationMs: 20_000, warmUpMs: 0, seed });
  const times: number[] = [];
  for (let number = worker; schedule.dueMs(number) < Infinity; number += workers)
    times.push(schedule.dueMs(number));
  return times;
}

test('random arrivals keep the rate, and have exponential gaps', () => {
  const times = dueTimes(1);
  const longGaps = times.filter((time, index) => time - (times[index - 1] ?? 0) > 2);
  expect(times.length / 20_000).toBeCloseTo(1, 1);
  expect(longGaps.length / times.length).toBeCloseTo(Math.exp(-2), 1);
  expect(times.at(-1)).toBeLessThan(20_000);
});

test('they depend on the seed, and not on the number of processes', () => {
  expect([...dueTimes(1, 0, 2), ...dueTimes(1, 1, 2)].sort((one, other) => one - other)).toEqual(dueTimes(1));
  expect(dueTimes(2)[5]).not.toBe(dueTimes(1)[5]);
});
