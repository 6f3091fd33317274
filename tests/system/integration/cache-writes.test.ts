import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { Redis } from 'ioredis';
import type { CacheRequirement } from '#cache/cache-options.js';
import { Problem } from '#contract/errors/problem.js';
import { waitUntil } from '../e2e/wait-until.js';
import {
  newProcessForTest,
  SourceForTest,
  type PricedProduct,
  type ProcessForTest,
} from './cache-for-test.js';
import type { RedisForTest } from './redis-for-test.js';
import { useCaches } from './use-caches.js';

jest.setTimeout(120_000);

const deadlineMs = 30_000;

/**
 * A value that was read before a write must not be cached after it. The test controls the order of events: it
 * delays the loads until the write is complete.
 */
describe('a cache with concurrent writes', () => {
  const caches = useCaches();
  let redis: RedisForTest;
  let direct: Redis;
  let source: SourceForTest;
  /** Two processes with one Redis. */
  let reader: ProcessForTest<PricedProduct>;
  let writer: ProcessForTest<PricedProduct>;

  beforeEach(async () => {
    ({ redis, direct, source } = caches());
    reader = await caches().newProcess();
    writer = await caches().newProcess();
  });

  const priceAt = async (
    shop: ProcessForTest<PricedProduct>,
    requirement?: CacheRequirement,
  ): Promise<number | undefined> => (await shop.read('MUG', requirement)).value?.priceMinor;
  const change = async (priceMinor: number): Promise<void> => {
    source.write('MUG', priceMinor);
    await writer.cache.invalidate(['MUG']);
  };
  const untilAsked = (times: number): Promise<true> =>
    waitUntil('the load is in flight', deadlineMs, () => (source.asked.length === times ? true : undefined));

  it('reloads a changed value in every process', async () => {
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([990, 990]);
    await change(1_090);
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([1_090, 1_090]);
    expect(source.asked).toHaveLength(2);
  });

  it('reloads a changed value from a replica while there is no primary', async () => {
    await priceAt(reader);
    await change(1_090);
    source.write('TEA', 500);
    source.failureOfPrimary = new Problem('no-primary');
    expect(await priceAt(reader)).toBe(1_090);
    expect(await writer.read('MUG')).toMatchObject({ from: 'cache', value: { priceMinor: 1_090 } });
  });

  it('serves the value of a lagging replica while there is no primary, and does not keep it', async () => {
    await priceAt(reader);
    source.freezeReplica();
    await change(1_090);
    source.failureOfPrimary = new Problem('no-primary');
    expect(await priceAt(reader)).toBe(990);
    source.failureOfPrimary = undefined;
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([1_090, 1_090]);
  });

  it('shows a new value at once, even if its absence was cached', async () => {
    const read = async (): Promise<number | undefined> => (await reader.read('NEW')).value?.priceMinor;
    expect([await read(), await read()]).toEqual([undefined, undefined]);
    expect(await reader.results()).toEqual({ miss: 1, absent: 1 });
    source.write('NEW', 500);
    await writer.cache.invalidate(['NEW']);
    expect([await read(), await read()]).toEqual([500, 500]);
  });

  it('rejects a value that was read before a write and arrives after it', async () => {
    const release = source.holdLoads();
    const slow = priceAt(reader);
    await untilAsked(1);
    await change(1_090);
    release();
    expect(await slow).toBe(990);
    expect(await reader.stores()).toEqual({ 'lease-lost': 1 });
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([1_090, 1_090]);
  });

  it('rejects it even if another reader has stored the new value in between', async () => {
    const release = source.holdLoads();
    const slow = priceAt(reader);
    await untilAsked(1);
    await change(1_090);
    // Not behind the same gate.
    const other = new SourceForTest();
    for (const price of [990, 1_090]) other.write('MUG', price);
    const third = await newProcessForTest(redis.url, other);
    expect(await priceAt(third)).toBe(1_090);
    third.close();
    release();
    expect(await slow).toBe(990);
    expect(await priceAt(writer)).toBe(1_090);
    expect(await writer.results()).toEqual({ hit: 1 });
  });

  it('stores stale values in the same race if the protection is off', async () => {
    reader.switches.versions = false;
    writer.switches.versions = false;
    const release = source.holdLoads();
    const slow = priceAt(reader);
    await untilAsked(1);
    await change(1_090);
    release();
    await slow;
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([990, 990]);
  });

  it('does not store a value from a replica that lags behind the write', async () => {
    await priceAt(reader);
    source.freezeReplica();
    await change(1_090);
    expect(await priceAt(reader)).toBe(1_090);
    expect(source.askedPrimary).toEqual(['MUG']);
    expect(await priceAt(writer)).toBe(1_090);
    expect(await writer.results()).toEqual({ hit: 1 });
  });

  it('reads from the primary if a replica lags behind an entry that Redis has evicted', async () => {
    await priceAt(reader);
    source.freezeReplica();
    source.write('MUG', 1_090);
    // The floor of that write is lost with everything else.
    await direct.flushall();
    reader.switches.localCopies = false;
    expect(await priceAt(reader)).toBe(1_090);
    expect(source.askedPrimary).toEqual(['MUG']);
  });

  it('keeps the minimal position longer than the values above it', async () => {
    await priceAt(reader);
    await change(1_090);
    await priceAt(reader);
    expect((await direct.get('product:MUG'))?.slice(1, 25)).not.toBe('0'.repeat(24));
    expect(await direct.pttl('product:MUG')).toBeGreaterThan(50_000);
  });

  it('keeps a value that was read after a write with a late invalidation', async () => {
    const position = source.write('MUG', 1_090);
    source.write('OTHER', 1);
    await priceAt(reader);
    // Late invalidation of a slow process, with the position of its write.
    const late = new SourceForTest();
    late.write('MUG', 990);
    late.write('MUG', 1_090);
    expect(await late.position()).toEqual(position);
    const slow = await newProcessForTest(redis.url, late);
    await slow.cache.invalidate(['MUG']);
    slow.close();
    expect(await priceAt(reader)).toBe(1_090);
    expect(await reader.results()).toEqual({ miss: 1, hit: 1 });
  });

  it('never returns an older value than a reader has seen', async () => {
    await priceAt(reader);
    // The write is acknowledged, and its session reads before Redis has the invalidation.
    const written = source.write('MUG', 1_090);
    expect(await priceAt(reader)).toBe(990);
    expect(await priceAt(reader, { allowed: true, atLeast: written })).toBe(1_090);
    expect(await reader.results()).toEqual({ miss: 1, hit: 1, behind: 1 });
  });

  it('never returns an older value to readers that share a load', async () => {
    const release = source.holdLoads();
    const first = priceAt(reader);
    await untilAsked(1);
    const written = source.write('MUG', 1_090);
    const second = priceAt(reader, { allowed: true, atLeast: written });
    release();
    expect(await Promise.all([first, second])).toEqual([990, 1_090]);
    expect(source.asked).toHaveLength(2);
  });

  it('ignores positions of an earlier epoch', async () => {
    await priceAt(reader);
    source.failOver();
    expect([await priceAt(reader), await priceAt(writer)]).toEqual([990, 990]);
    expect(source.asked).toHaveLength(2);
    expect(await writer.results()).toEqual({ hit: 1 });
  });

  it('sends an invalidation to Redis when the primary is available again', async () => {
    await priceAt(reader);
    source.write('MUG', 1_090);
    source.failure = new Error('no primary');
    await writer.cache.invalidate(['MUG']);
    expect(await writer.invalidations()).toEqual({ kept: 1 });
    source.failure = undefined;
    await waitUntil('Redis is told', deadlineMs, async () =>
      (await writer.invalidations())['done'] === 1 ? true : undefined,
    );
    expect(await priceAt(reader)).toBe(1_090);
  });
});
