import { describe, expect, it } from '@jest/globals';
import type { CacheParts } from './cache-options.js';
import { newEntry, startPositionKey } from './entry.js';
import { LocalFallback } from './local-fallback.js';

describe('local copies', () => {
  it('keep the 10,000 most recently stored keys', () => {
    const parts = { random: () => 0 } as Required<CacheParts>;
    const fallback = new LocalFallback(parts, { ttlMs: 1, absentTtlMs: 1 }, () => 0);
    const store = (id: string, loadedAtMs: number): void => {
      const position = { atLeast: startPositionKey, atMost: startPositionKey };
      const entry = newEntry({ kind: 'value', ...position, loadedAtMs, freshUntilMs: 0, payload: '1' });
      fallback.remember(id, entry, fallback.moment);
    };
    const loadedAt = (id: string) => fallback.last(id)?.loadedAtMs;
    for (let index = 0; index < 10_000; index++) store(`key-${index}`, 1);
    store('key-0', 2);
    expect(loadedAt('key-1')).toBe(1);
    store('new', 3);
    expect(['key-0', 'key-1', 'key-2', 'new'].map(loadedAt)).toEqual([2, undefined, 1, 3]);
    fallback.forget(['key-0', 'unknown']);
    expect(loadedAt('key-0')).toBeUndefined();
  });
});
