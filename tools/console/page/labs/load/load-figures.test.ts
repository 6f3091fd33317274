import { expect, test } from '@jest/globals';
import type { RunEvent } from '#contract/console/runs.js';
import { readLoad } from './load-figures.js';

function second(number: number, success: number, backEndCounts: Record<string, number>): RunEvent {
  const outcomes = { success, failure: 1, timeout: 0 };
  return {
    atMs: 0,
    kind: 'count',
    code: 'second',
    second: number,
    due: 4,
    sent: 3,
    outcomes,
    backEndCounts,
    errors: {},
  };
}

test('the latest event of each second counts', () => {
  const events = [second(0, 1, { a: 1 }), second(2, 2, { b: 2 }), second(0, 3, { a: 2 })];
  const { seconds, outcomes, shares, sentShare } = readLoad(events);
  expect(seconds.map((one) => one?.outcomes.success)).toEqual([3, undefined, 2]);
  expect(outcomes).toEqual({ success: 5, failure: 2, timeout: 0 });
  expect(shares).toEqual([
    ['a', 0.5],
    ['b', 0.5],
  ]);
  expect(sentShare).toBe(0.75);
});

test('each failure and timeout has a reason', () => {
  const outcomes = { success: 5, failure: 6, timeout: 2 };
  const failing = { ...second(0, 5, {}), outcomes, errors: { timeout: 2, 'status 503': 5 } };
  expect(readLoad([failing, { ...failing, second: 1 }]).reasons).toEqual([
    ['status 503', 10],
    ['timeout', 4],
    ['expected', 2],
  ]);
});

test('a run without a response has no shares', () => {
  expect(readLoad([])).toEqual({
    seconds: [],
    outcomes: { success: 0, failure: 0, timeout: 0 },
    reasons: [],
    shares: [],
    sentShare: 1,
  });
});
