import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Redis } from 'ioredis';
import { Cache } from '#cache/cache.js';
import { parseEntry } from '#cache/entry.js';
import type { RedisConfig } from 'tristate-shop/cache';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { waitUntil } from '../e2e/wait-until.js';
import {
  anything,
  newCachingProcess,
  options,
  type PricedProduct,
  type ProcessForTest,
} from './cache-for-test.js';
import { newRedisForTest } from './redis-for-test.js';
import { useCaches } from './use-caches.js';

const sharedForMs = 100;
const deadlineMs = 30_000;

describe('a value that a process serves without asking Redis', () => {
  const caches = useCaches();
  let reader: ProcessForTest<PricedProduct>;
  /** The reader's clock stands still unless the test moves it. */
  let nowMs: number;

  function newReader(redis: RedisConfig): Promise<ProcessForTest<PricedProduct>> {
    const lasting = { ...options, ttlMs: 3_600_000, sharedForMs };
    return newCachingProcess(
      redis,
      (parts) => new Cache({ ...parts, now: () => nowMs }, lasting, caches().source),
    );
  }

  beforeEach(async () => {
    nowMs = Date.now();
    reader = await newReader({ url: caches().redis.url });
  });
  afterEach(async () => {
    reader.close();
    await caches().direct.config('SET', 'min-replicas-to-write', 0);
    await caches().direct.call('ACL', 'SETUSER', 'default', '+@all');
  });

  /** Lets the time of the latest lookup and confirmation end, and returns the first price that is served locally again. */
  async function priceServedLater(laterMs = sharedForMs): Promise<number | undefined> {
    nowMs += laterMs;
    for (let count = 1; count <= 200; count++) {
      const found = reader.cache.readLocally('MUG', anything);
      if (found !== undefined) return found.value?.priceMinor;
      if (count % 20 === 0) await sleep(10);
    }
    return undefined;
  }

  const untilKept = (): Promise<number> =>
    waitUntil('the value outlives its lookup', deadlineMs, async () => {
      await reader.read('MUG');
      return priceServedLater();
    });

  it('lasts while Redis reports no change, and leaves no key that never expires', async () => {
    expect(await untilKept()).toBe(990);
    const markers = await caches().direct.keys('*marker*');
    for (const marker of markers) expect(await caches().direct.pttl(marker)).not.toBe(-1);
  });

  it('is served after its expiry, and replaced without a reader that waits for Redis', async () => {
    await untilKept();
    caches().source.write('MUG', 1_200);
    nowMs = await waitUntil('the entry', deadlineMs, async () => {
      return parseEntry((await caches().direct.get('product:MUG')) ?? '')?.freshUntilMs;
    });
    const prices = new Set<number | undefined>();
    await waitUntil(
      'the new value',
      deadlineMs,
      async () => prices.add(await priceServedLater(0)).has(1_200) || undefined,
    );
    expect(prices).toContain(990);
  });

  const invalidate = async (): Promise<void> => (await caches().newProcess()).cache.invalidate(['MUG']);
  it.each<[string, () => Promise<unknown>]>([
    ['the write of another process', invalidate],
    ['a deletion by any client', () => caches().direct.del('product:MUG')],
    ['FLUSHALL', () => caches().direct.flushall()],
    ['a refusal of writes', () => caches().direct.config('SET', 'min-replicas-to-write', 1)],
    [
      'a write that a lost connection has hidden',
      () => caches().direct.client('KILL', 'TYPE', 'PUBSUB').then(invalidate),
    ],
  ])('ends with %s', async (_name, change) => {
    await untilKept();
    caches().source.write('MUG', 1_200);
    await change();
    expect(await priceServedLater()).toBeUndefined();
  });

  it('ends when Redis copies the data of another server, which has the same generation', async () => {
    await untilKept();
    const other = await newRedisForTest();
    const [first, second] = [caches().direct, new Redis(other.url)];
    const copy = async (from: Redis, to: Redis): Promise<void> => {
      await from.config('SET', 'repl-diskless-sync-delay', 0);
      await to.replicaof('127.0.0.1', from.options.port!);
      const isLinked = async () => (await to.info('replication')).includes('link_status:up') || undefined;
      await waitUntil('the copy', deadlineMs, isLinked);
      await to.replicaof('NO', 'ONE');
    };
    try {
      await copy(first, second);
      await second.del('product:MUG');
      // The servers now have different histories, which only a full copy can join.
      await first.set('diverged', 'yes');
      await copy(second, first);
      expect(await priceServedLater()).toBeUndefined();
      expect(await untilKept()).toBe(990);
    } finally {
      second.disconnect();
      await other.remove();
    }
  });

  it('lasts for a user whose name is in the URL, and whose password is in a file', async () => {
    await caches().direct.call('ACL', 'SETUSER', 'shop@example', 'on', '>of-shop', '~*', '&*', '+@all');
    const passwordFile = path.join(newTempFolder('tristate-redis-'), 'password');
    writeFileSync(passwordFile, 'of-shop\n');
    reader.close();
    reader = await newReader({ url: caches().redis.url.replace('//', '//shop%40example@'), passwordFile });
    expect(await caches().direct.call('ACL', 'LOG')).toEqual([]);
    expect(await untilKept()).toBe(990);
    expect(await caches().direct.client('LIST', 'TYPE', 'PUBSUB')).toContain('user=shop@example');
  });

  it('lasts only as long as its lookup on a Redis that denies tracking', async () => {
    await caches().direct.call('ACL', 'SETUSER', 'default', '-client');
    await reader.read('MUG');
    await reader.read('MUG');
    expect(reader.cache.readLocally('MUG', anything)?.value?.priceMinor).toBe(990);
    expect(await priceServedLater()).toBeUndefined();
    expect((await reader.read('MUG')).value?.priceMinor).toBe(990);
  });
});
