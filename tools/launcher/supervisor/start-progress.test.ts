import { expect, it } from '@jest/globals';
import { StarvationWatch, waitForStart } from './start-progress.js';

/** A period of 0 ms has exactly one check. */
async function start(readyIn: number, advancesUntil: number): Promise<[string | undefined, number]> {
  let period = 0;
  const { outcome } = await waitForStart(() => Promise.resolve(++period === readyIn && 'ready'), {
    periodMs: 0,
    intervalMs: 0,
    hasAdvanced: () => period <= advancesUntil,
  });
  return [outcome, period];
}

it('gives up on a stuck start after the usual periods', async () => {
  expect(await start(Infinity, 0)).toEqual([undefined, 4]);
});

it('waits longer for a start that advances', async () => {
  expect(await start(9, Infinity)).toEqual(['ready', 9]);
});

it('gives up when the start stops advancing, and at the limit', async () => {
  expect(await start(Infinity, 6)).toEqual([undefined, 7]);
  expect(await start(Infinity, Infinity)).toEqual([undefined, 20]);
});

it('counts only the wait for a core within the latest period', () => {
  const queuedMs = [0, 0, 0];
  const watch = new StarvationWatch((pid) => queuedMs[pid] ?? 0);
  queuedMs[2] = 400;
  expect(watch.isAnyStarved([1, 2], 1_000)).toBe(true);
  queuedMs[2] += 100;
  expect(watch.isAnyStarved([1, 2], 1_000)).toBe(false);
});
