import { expect, it } from '@jest/globals';
import { outcomeOfCode, timeoutOf, withCustomer } from './customer.js';
import { describeTimeout } from './diagram/describe-timeout.js';
import { drawDiagram } from './diagram/diagram.js';
import { Story } from './story-for-test.js';

const { events } = new Story()
  .message('order-1', 'coordinator-1', 'execute')
  .after(30)
  .addEvent('coordinator-1', { kind: 'ended', outcome: 'committed' })
  .addEvent('coordinator-1', {
    kind: 'fault',
    point: 'coordinator.execute.before-reply',
    action: 'drop-reply',
  });
const startMs = events[0].atUs / 1_000 - 1;
const call = (request, fromMs, toMs, outcome, status) => ({
  request,
  sentAtMs: startMs + fromMs,
  endedAtMs: startMs + toMs,
  outcome,
  status,
  servedBy: status && 'order-1',
});
const timedOut = call('order', 0, 2_000, 'timeout', 202);
const retry = call('retry', 3_000, 3_005, 'success', 201);
const truthsOf = (...calls) =>
  describeTimeout(timeoutOf(withCustomer(events, calls)), (ms) => `${Math.round(ms)} ms`);
const story =
  /─ order ─.*✗.*response lost.*the customer waits.*202 unknown.*\? timeout.*─ retry ─.*201 confirmed/s;

it.each([0, 60_000, -60_000])(
  'draws a timeout in its order, if the clock of the customer is off by %i ms',
  (byMs) => {
    const calls = [timedOut, retry].map((one) => ({
      ...one,
      sentAtMs: one.sentAtMs + byMs,
      endedAtMs: one.endedAtMs + byMs,
    }));
    const drawn = drawDiagram(withCustomer(events, calls));
    expect(drawn).toMatch(/^ +ms +customer +order-1 +coordinator-1\n.*─ order ─/);
    expect(drawn).toMatch(/─ execute ─.*202 unknown.*─ retry ─.*201 confirmed/s);
  },
);

it('draws the request, the broken arrow, the wait, the 202 and the retry', () => {
  expect(drawDiagram(withCustomer(events, [timedOut, retry]))).toMatch(story);
});

it('tells what the customer knew, and what the shop did', () => {
  expect(truthsOf(timedOut, retry)).toEqual([
    'The customer waited 2000 ms, and could not tell whether the order had succeeded.',
    'The shop had already completed it after 32 ms. Asking again found it confirmed.',
  ]);
  expect(truthsOf(timedOut)[1]).toContain('The customer has not asked again.');
  expect(truthsOf(call('order', 0, 10, 'timeout'))[1]).toContain('went on, and completed it');
});

it('finds no timeout in an order that was answered at once', () => {
  expect(timeoutOf(withCustomer(events, [call('order', 0, 40, 'success', 201)]))).toBeUndefined();
});

it('takes no unknown code for a success', () => {
  expect(['applied', 'refused out-of-stock', 'postponed'].map(outcomeOfCode)).toEqual([
    'success',
    'failure',
    undefined,
  ]);
});
