import { expect, it } from '@jest/globals';
import { listAfterProbes } from './read-availability.js';

/** Each reading has the next count of ended probes, and the last count stays. */
function readingsOf(...counts: number[]) {
  let readings = 0;
  return async () => {
    readings += 1;
    const pulse = { probes: counts[readings - 1] ?? counts.at(-1), readings };
    return [
      { name: 'inventory-1', pulse },
      { name: 'order-1', pulse: {} },
      { name: 'order-2', pulse: undefined },
    ];
  };
}

it('returns the first reading that has the result of a new probe', async () => {
  const [{ pulse }] = await listAfterProbes(readingsOf(7, 8, 9));
  expect(pulse).toEqual({ probes: 8, readings: 2 });
});

it('keeps asking while a probe runs, and ends although that probe does not', async () => {
  const [{ pulse }] = await listAfterProbes(readingsOf(7));
  expect(pulse.probes).toBe(7);
  expect(pulse.readings).toBeGreaterThan(1);
});
