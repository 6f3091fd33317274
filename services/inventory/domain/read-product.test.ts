import { describe, expect, it } from '@jest/globals';
import type { Found } from 'tristate-shop/cache';
import type { CacheRequirement } from '#database/consistency/consistent-reader.js';
import { startPosition } from '#database/postgres/position.js';
import { readStaleProduct } from './read-product.js';

describe('a stale product', () => {
  const atMost = { epoch: 1, lsn: 70n };
  const old: Found<string> = { value: 'a mug', from: 'cache', ageMs: 30_000, atMost };

  const read = async (requirement: CacheRequirement, found: Found<string> | undefined) => {
    const told: number[] = [];
    const reads = {
      cacheRequirement: () => requirement,
      servedFromCache: (ageMs: number) => void told.push(ageMs),
    };
    const shown = await readStaleProduct({ peek: () => Promise.resolve(found) }, reads, 'MUG');
    return { shown, told };
  };

  it('is shown with its age to readers without a stricter guarantee', async () => {
    const { shown, told } = await read({ allowed: true, atLeast: startPosition }, old);
    expect([shown, told]).toEqual([{ value: 'a mug', ageMs: 30_000 }, [30_000]]);
  });

  it.each([
    ['to readers that require the primary', { allowed: false, atLeast: startPosition }],
    ['to readers whose session has a position', { allowed: true, atLeast: { epoch: 1, lsn: 7n } }],
  ])('is not shown %s', async (_name, demand) => {
    expect(await read(demand, old)).toEqual({ shown: undefined, told: [] });
  });

  it('does not exist if the cache has no entry or a null marker', async () => {
    const demand = { allowed: true, atLeast: startPosition };
    for (const found of [undefined, { ...old, value: undefined }])
      expect(await read(demand, found)).toEqual({ shown: undefined, told: [] });
  });
});
