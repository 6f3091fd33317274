import { describe, expect, test } from '@jest/globals';
import { curveThrough } from './curve.js';
import { DotMaker, dotScale, hasEnded, hopMs, placeOf } from './traffic-dots.js';

const curve = curveThrough([
  { x: 0, y: 0 },
  { x: 100, y: 0 },
]);
const line = { curve, isBackwards: false };
const calls = { from: 'order-1', to: 'inventory-1' };

describe('dots', () => {
  test('are as many as the calls, also when one dot stands for ten', () => {
    const maker = new DotMaker();
    const counts = { success: 7, failure: 1, timeout: 0 };
    const made = (scale: number) =>
      maker.make({ ...calls, counts }, line, { scale, nowMs: 0, frameMs: 500 }).map(({ outcome }) => outcome);
    expect(made(1)).toEqual([...Array<string>(7).fill('success'), 'failure']);
    const later = Array.from({ length: 10 }, () => made(10)).flat();
    expect(later.filter((outcome) => outcome === 'success')).toHaveLength(7);
    expect(later.filter((outcome) => outcome === 'failure')).toHaveLength(1);
  });

  test('arrive, return, or stay on their way', () => {
    const xAt = (outcome: 'success' | 'failure' | 'timeout', share: number) =>
      Math.round(placeOf({ ...line, outcome, startMs: 0 }, share * hopMs)?.x ?? -1);
    expect([0, 0.5, 1].map((share) => xAt('success', share))).toEqual([0, 50, 100]);
    expect(xAt('failure', 0.5)).toBeGreaterThan(80);
    expect(xAt('failure', 1)).toBe(0);
    expect(xAt('timeout', 0.9)).toBe(xAt('timeout', 2));
    expect(hasEnded({ ...line, outcome: 'timeout', startMs: 0 }, 2 * hopMs)).toBe(false);
    expect(hasEnded({ ...line, outcome: 'success', startMs: 0 }, 2 * hopMs)).toBe(true);
  });

  test('stand for ten calls during a load test, and for one again afterwards', () => {
    expect(dotScale(50, 1)).toBe(1);
    expect(dotScale(1_000, 1)).toBe(10);
    expect(dotScale(20_000, 10)).toBe(100);
    // A rate near the limit does not switch back and forth.
    expect(dotScale(300, 10)).toBe(10);
    expect(dotScale(20, 10)).toBe(1);
  });
});
