import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { AdaptiveLimit } from './adaptive-limit.js';

const options = { max: 64, targetMs: () => 500 };
const minLimit = 16;

/**
 * Server that completes `perSecond` requests in a second, and gets far more. The requests in flight always reach
 * the limit,
 * and each one waits for the earlier ones.
 */
function serve(limit: AdaptiveLimit, perSecond: number, seconds: number, startMs = 0): number[] {
  const tookMs: number[] = [];
  const under: number[] = [];
  for (let done = 0; done < perSecond * seconds; done += 1) {
    const nowMs = startMs + (done * 1000) / perSecond;
    while (under.length < limit.limit) under.push(nowMs);
    const beganAtMs = under.shift() ?? nowMs;
    tookMs.push(nowMs - beganAtMs);
    limit.recordWork(beganAtMs, nowMs, under.length + 1);
  }
  return tookMs;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

describe('an adaptive limit', () => {
  it('stays at its maximum while requests are fast', () => {
    const limit = new AdaptiveLimit(options);
    serve(limit, 1_000, 5);
    expect(limit.limit).toBe(64);
  });

  it('returns to its maximum step by step while no work arrives', () => {
    const limit = new AdaptiveLimit(options);
    serve(limit, 20, 20);
    const shrunk = limit.limit;
    limit.recordRest(20_100);
    expect(limit.limit).toBe(shrunk);
    limit.recordRest(20_500);
    expect(limit.limit).toBeGreaterThan(shrunk);
    expect(limit.limit).toBeLessThan(2 * shrunk);
    for (let nowMs = 20_500; nowMs < 30_000; nowMs += 250) limit.recordRest(nowMs);
    expect(limit.limit).toBe(options.max);
  });

  it('decreases until requests meet the target', () => {
    const limit = new AdaptiveLimit(options);
    serve(limit, 1_000, 5);
    expect(mean(serve(limit, 50, 4, 5_000))).toBeGreaterThan(options.targetMs());
    expect(mean(serve(limit, 50, 20, 9_000))).toBeLessThan(options.targetMs() * 1.2);
    expect(limit.limit).toBeGreaterThan(minLimit);
  });

  it('increases when the server is fast again', () => {
    const limit = new AdaptiveLimit(options);
    serve(limit, 20, 30);
    expect(limit.limit).toBe(minLimit);
    serve(limit, 1_000, 10, 30_000);
    expect(limit.limit).toBe(64);
  });

  it('increases while requests meet the target, even if few are in flight', () => {
    const limit = new AdaptiveLimit(options);
    serve(limit, 20, 30);
    for (let at = 40_000; at < 50_000; at += 10) limit.recordWork(at, at + 1, 1);
    expect(limit.limit).toBe(options.max);
  });

  it('ignores a short burst', () => {
    const limit = new AdaptiveLimit(options);
    for (let at = 0; at < 10_000; at += 10) limit.recordWork(at - 1, at, 1);
    // Forty late requests within less than half a second, and then fast ones.
    for (let at = 10_000; at < 10_400; at += 10) limit.recordWork(at - 800, at, 40);
    for (let at = 10_400; at < 12_000; at += 1) limit.recordWork(at - 1, at, 1);
    expect(limit.limit).toBe(options.max);
  });

  it('stays between its minimum and its maximum', async () => {
    const times = fc.array(fc.record({ gap: fc.nat(5_000), took: fc.nat(20_000), under: fc.nat(200) }), {
      maxLength: 300,
    });
    await fc.assert(
      fc.property(times, (all) => {
        const limit = new AdaptiveLimit(options);
        let nowMs = 0;
        for (const { gap, took, under } of all) {
          nowMs += gap;
          limit.recordWork(nowMs - took, nowMs, under);
          expect(limit.limit).toBeGreaterThanOrEqual(minLimit);
          expect(limit.limit).toBeLessThanOrEqual(options.max);
        }
      }),
    );
  });
});
