import { beforeEach, describe, expect, test } from '@jest/globals';
import type { Seen } from './cluster.js';
import { timings } from './timings.js';
import { keepsForAll, primary, Watched } from './failover-for-test.js';

describe('a replica without progress', () => {
  const { stallMs, cloneMs } = timings;
  let watched: Watched;

  beforeEach(() => {
    watched = new Watched();
    watched.says('a', primary);
    watched.says('b', {});
  });

  test.each<[string, Partial<Seen> | 'rejects']>([
    ['receives no log', { streaming: false, lsn: 50n }],
    ['replays no log', { replayed: 50n }],
    ['never accepts sessions', 'rejects'],
  ])('is cloned if it %s, and gets more time after each clone', (_, state) => {
    watched.says('c', state);
    for (const [order, afterMs] of [
      [1, stallMs],
      [2, 2 * stallMs],
      [3, 4 * stallMs],
    ] as const) {
      const sinceMs = watched.nowMs;
      expect(watched.remember(watched.pass(10 * cloneMs)).cloneOrders).toEqual({ c: order });
      expect(watched.nowMs - sinceMs).toBe(afterMs);
    }
  });

  test.each<[string, Partial<Seen> | undefined]>([
    ['does not respond', undefined],
    ['delays its replay on purpose', { replayed: 50n, delayMs: 600_000 }],
  ])('is not cloned if it %s', (_, state) => {
    watched.says('c', state);
    expect(watched.pass(10 * stallMs).kind).toBe('act');
  });

  test('is not cloned if it rejects sessions, but streams', () => {
    watched.says('a', { sending: { ...keepsForAll, attached: [{ name: 'c', flushed: 100n }] } });
    watched.says('c', 'rejects');
    expect(watched.pass(10 * stallMs).kind).toBe('act');
  });

  test('is not cloned while it catches up slowly', () => {
    for (let replayed = 1n; replayed <= 5n; replayed++) {
      watched.says('c', { replayed });
      expect(watched.pass(stallMs - 100).kind).toBe('act');
    }
  });

  test('is not cloned without a primary, because it may have the only copy of a write', () => {
    watched.start({ mode: 'cold' });
    watched.says('a', undefined);
    watched.says('c', 'rejects');
    expect(watched.pass(10 * stallMs).kind).toBe('act');
  });
});
