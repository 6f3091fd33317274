import { expect, test } from '@jest/globals';
import { visitors, type Frame } from '#contract/console/live.js';
import { addFrame, isFromVisitors, noTraffic, rateOf } from './traffic-counts.js';

const frameAt = (atMs: number, success: number): Frame => ({
  atMs,
  nodes: [],
  calls: [
    { from: visitors, to: 'nginx', counts: { success, failure: 1, timeout: 0 } },
    { from: 'nginx', to: 'order-1', counts: { success, failure: 0, timeout: 0 } },
  ],
  links: [],
});

test('rates are those of the latest seconds, and totals have all calls', () => {
  const times = Array.from({ length: 20 }, (_, index) => index * 500);
  const traffic = times.reduce((known, atMs) => addFrame(known, frameAt(atMs, 4)), noTraffic);
  expect(rateOf(traffic, isFromVisitors)).toBe(10);
  expect(traffic.totals.get('visitors nginx')?.counts).toEqual({ success: 80, failure: 20, timeout: 0 });
  expect(rateOf(addFrame(noTraffic, frameAt(0, 9)), isFromVisitors)).toBe(0);
});

test('after a gap, rates begin anew', () => {
  const times = [0, 500, 60_000, 60_500];
  const traffic = times.reduce((known, atMs) => addFrame(known, frameAt(atMs, 4)), noTraffic);
  expect(rateOf(traffic, isFromVisitors)).toBe(10);
});
