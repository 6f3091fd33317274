import { expect, it } from '@jest/globals';
import { Pace } from './pace.js';

const newPaceForTest = () => new Pace({ perSecond: 10, burst: 2, maxWaitMs: 250 });

it('starts a burst at once, spaces the next requests, and spaces the rejections of the rest', () => {
  const pace = newPaceForTest();
  const turns = Array.from({ length: 6 }, () => pace.takeTurn(0));
  expect(turns.map(({ waitMs }) => waitMs)).toEqual([0, 0, 100, 200, 250, 254]);
  expect(turns.map(({ isRejected }) => isRejected)).toEqual([false, false, false, false, true, true]);
});

it('gives a rejected request no turn, and saves up only one burst', () => {
  const pace = newPaceForTest();
  for (let count = 0; count < 10_000; count += 1) pace.takeTurn(0);
  expect(pace.takeTurn(0)).toEqual({ waitMs: 30_000, isRejected: true });
  expect(pace.takeTurn(300)).toEqual({ waitMs: 0, isRejected: false });
  expect([1, 2, 3].map(() => pace.takeTurn(60_000).waitMs)).toEqual([0, 0, 100]);
});
