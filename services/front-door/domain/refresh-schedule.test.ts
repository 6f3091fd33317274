import { expect, it } from '@jest/globals';
import { RefreshSchedule } from './refresh-schedule.js';

/** Offers a turn twice a second for 30 s with each stamp, and returns the number of refreshes for each period. */
function countRefreshes(...stamps: (string | undefined)[]): number[] {
  const schedule = new RefreshSchedule();
  let nowMs = 0;
  return stamps.map(
    (stamp) => Array.from({ length: 60 }).filter(() => schedule.takeTurn(stamp, (nowMs += 500))).length,
  );
}

it('refreshes rarely while the view stays the same, and at each turn after a change', () => {
  expect(countRefreshes('1.1', '1.1', '1.2')).toEqual([60, 6, 60]);
});

it('refreshes at each turn without a control plane', () => {
  expect(countRefreshes('1.1', '1.1', undefined, undefined)).toEqual([60, 6, 60, 60]);
});
