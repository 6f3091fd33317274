import { expect, it } from '@jest/globals';
import { Tour } from './tour.js';

/** A shop that stays at one strategy, and has a finished round whenever the tour looks. */
function newTour(change: () => Promise<void>) {
  const operator = new AbortController();
  const round = { atMs: Infinity, conditions: { balancing: { frontDoor: 'unchanged' }, faults: [] } };
  const history = {
    periods: [],
    clockMs: 0,
    get rounds() {
      return [round];
    },
    set rounds(_) {},
  };
  const controls = { change, suspendFaults: async () => [], resumeFaults: async () => undefined };
  return {
    operator,
    tour: new Tour({ controls, history, rank: () => ({ verdict: 'open' }), signal: operator.signal }),
  };
}

it.each([
  ['strategy-changed', () => Promise.resolve()],
  ['failed', () => Promise.reject(new Error('refused'))],
])('keeps the reason %s of an early end until the operator changes something', async (reason, change) => {
  const { tour, operator } = newTour(change);
  await expect(tour.run()).rejects.toThrow(Error);
  expect([tour.progress, tour.earlyEnd]).toEqual([undefined, reason]);
  operator.abort();
  expect(tour.earlyEnd).toBeUndefined();
});
