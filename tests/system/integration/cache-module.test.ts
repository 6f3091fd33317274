/** The cache as an application uses it: the Nest module with a function, and its default options. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { Redis } from 'ioredis';
import { CacheModule, CacheService, type LoadOptions } from 'tristate-shop/cache';
import { waitUntil } from '../e2e/wait-until.js';
import { newRedisForTest } from './redis-for-test.js';

const deadlineMs = 30_000;
let redis, direct: Redis, apps, loads: string[], rows: Map<string, unknown>;
/** A load reads its row at once, and returns it when this has resolved. */
let gate: Promise<void> | undefined;

async function load(id: string) {
  loads.push(id);
  const row = rows.get(id);
  await gate;
  if (row instanceof Error) throw row;
  return row;
}

function holdLoads(): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  gate = promise;
  return () => {
    gate = undefined;
    resolve();
  };
}

async function start(...imports) {
  const app = await Test.createTestingModule({ imports }).compile();
  apps.push(app);
  return app.init();
}

const optionsOf = (options = {}): LoadOptions => ({ redis: redis.url, name: 'books', load, ...options });
const newProcess = async (options: Partial<LoadOptions> = {}): Promise<CacheService> =>
  (await start(CacheModule.forRoot(optionsOf(options)))).get(CacheService);
const newPair = (options: Partial<LoadOptions> = {}) =>
  Promise.all([newProcess(options), newProcess(options)]);
const crowd = (caches: CacheService[], id: string) =>
  caches.flatMap((cache) => Array.from({ length: 50 }, () => cache.get(id)));
const untilLoads = (count: number) =>
  waitUntil(`load ${count}`, deadlineMs, () => loads.length >= count || undefined);
const untilCached = (cache: CacheService, id: string, expected: unknown) =>
  waitUntil('a hit with the new value', deadlineMs, async () => {
    const before = loads.length;
    return ((await cache.get(id)) === expected && loads.length === before) || undefined;
  });

beforeAll(async () => {
  redis = await newRedisForTest();
  direct = new Redis(redis.url);
});
afterAll(async () => {
  direct.disconnect();
  await redis.remove();
});
beforeEach(async () => {
  [apps, loads, rows, gate] = [[], [], new Map([['a', 'old']]), undefined];
  await direct.flushall();
});
afterEach(() => Promise.all(apps.map((app) => app.close())));

describe('a value', () => {
  it.each([
    [0, 0],
    ['', ''],
    [false, false],
    [null, undefined],
    [undefined, undefined],
    [{ at: new Date(0) }, { at: '1970-01-01T00:00:00.000Z' }],
  ])('%j is loaded once, and every process gets %j', async (row, expected) => {
    rows.set('a', row);
    const [one, other] = await newPair();
    expect([await one.get('a'), await one.get('a'), await other.get('a')]).toEqual(Array(3).fill(expected));
    expect(loads).toEqual(['a']);
  });

  it('is a copy, which its reader may change', async () => {
    rows.set('a', { tags: [] });
    const cache = await newProcess({ sharedForMs: deadlineMs });
    for (let read = 0; read < 3; read++) ((await cache.get('a')) as { tags: string[] }).tags.push('mine');
    expect(await cache.get('a')).toEqual({ tags: [] });
  });

  it("has a time to live of its own, and leaves the application's keys alone", async () => {
    await direct.hset('books:1', 'mine', 'yes');
    const cache = await newProcess();
    const ids = Array.from({ length: 100 }, (_, index) => String(index));
    for (const id of ids) rows.set(id, id);
    await Promise.all(ids.map((id) => cache.get(id)));
    const lives = await Promise.all(ids.map((id) => direct.pttl(`tristate/books:${id}`)));
    expect(Math.max(...lives) - Math.min(...lives)).toBeGreaterThan(24_000);
    expect(Math.max(...lives)).toBeLessThanOrEqual(84_000);
    expect(await direct.hget('books:1', 'mine')).toBe('yes');
  });
});

describe('a load', () => {
  it('serves all processes, also if it outlasts the first lease', async () => {
    const release = holdLoads();
    const reads = crowd(await newPair(), 'a');
    await sleep(3_300);
    release();
    expect(new Set(await Promise.all(reads))).toEqual(new Set(['old']));
    expect(loads).toEqual(['a']);
  });

  it('fails the reads of its own id only, once in each process, and is not cached', async () => {
    rows.set('bad', new Error('no database'));
    const caches = await newPair();
    const [good, ...bad] = await Promise.allSettled([caches[0].get('a'), ...crowd(caches, 'bad')]);
    expect(good).toEqual({ status: 'fulfilled', value: 'old' });
    expect(new Set(bad.map((end) => end.status === 'rejected' && end.reason))).toEqual(
      new Set([rows.get('bad')]),
    );
    expect(loads.toSorted()).toEqual(['a', 'bad', 'bad']);
    rows.set('bad', 'healed');
    expect(await caches[0].get('bad')).toBe('healed');
  });

  it('that hangs fails its reads, and frees its place', async () => {
    const cache = await newProcess({
      load: (id) => (id === 'hangs' ? new Promise(() => undefined) : id),
      loadTimeoutMs: 50,
      maxConcurrentLoads: 1,
    });
    await expect(cache.get('hangs')).rejects.toThrow('exceeded loadTimeoutMs');
    expect(await cache.get('next')).toBe('next');
  });

  it('waits for its turn, and is refused with 503 if the queue is full', async () => {
    const cache = await newProcess();
    const release = holdLoads();
    const reads = Array.from({ length: 32 + 2_000 + 1 }, (_, index) => cache.get(`id-${index}`));
    await expect(Promise.race(reads)).rejects.toMatchObject({ status: 503 });
    expect(loads).toHaveLength(32);
    release();
    expect((await Promise.allSettled(reads)).filter(({ status }) => status === 'rejected')).toHaveLength(1);
  });
});

describe('after an invalidation', () => {
  it('no process returns the old value, or the absence of a new one', async () => {
    const [writer, reader] = await newPair();
    for (let version = 0; version < 10; version++) {
      await Promise.all(crowd([reader], 'new'));
      await Promise.all(crowd([reader], 'new'));
      rows.set('new', version);
      await writer.invalidate('new');
      expect(await reader.get('new')).toBe(version);
    }
  });

  it('a load that began before is neither stored nor shared with later reads', async () => {
    const [writer, reader] = await newPair();
    const release = holdLoads();
    const early = reader.get('a');
    await untilLoads(1);
    rows.set('a', 'new');
    await writer.invalidate('a');
    const late = reader.get('a');
    // Its lookup has ended before that of a later read, so the late read has joined the old load.
    const barrier = reader.get('b');
    await untilLoads(2);
    release();
    expect([await early, await late, await barrier, await writer.get('a')]).toEqual([
      'old',
      'new',
      undefined,
      'new',
    ]);
  });
});

describe('reads and writes continue', () => {
  async function expectToSurvive(begin: () => unknown, end: () => unknown) {
    const [writer, reader] = await newPair();
    await Promise.all(crowd([writer, reader], 'a'));
    await begin();
    try {
      rows.set('a', 'new');
      await writer.invalidate('a');
      expect(new Set(await Promise.all(crowd([writer, reader], 'a')))).toEqual(new Set(['new']));
    } finally {
      await end();
    }
    await untilCached(writer, 'a', 'new');
    expect(await reader.get('a')).toBe('new');
  }

  it('while Redis is frozen', () => expectToSurvive(redis.pause, redis.resume));
  it('after Redis was flushed', () =>
    expectToSurvive(
      () => direct.flushall(),
      () => undefined,
    ));
  it('while Redis is full', () =>
    expectToSurvive(
      () => direct.config('SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '1'),
      () => direct.config('SET', 'maxmemory', '64mb'),
    ));

  it('if Redis is down at the start', async () => {
    await redis.kill();
    const cache = await newProcess().finally(() => redis.start());
    await untilCached(cache, 'a', 'old');
    expect(await direct.exists('tristate/books:a')).toBe(1);
  });

  it('from local copies after a flush, until an invalidation arrives', async () => {
    const [writer, reader] = await newPair({ localCopies: true, sharedForMs: 0 });
    await reader.get('a');
    await direct.flushall();
    expect([await reader.get('a'), loads]).toEqual(['old', ['a']]);
    rows.set('a', 'new');
    await writer.invalidate('a');
    expect(await reader.get('a')).toBe('new');
  });
});

describe('the module', () => {
  it('provides several caches under their tokens', async () => {
    const register = (name: string) =>
      CacheModule.forRootAsync({
        token: name,
        useFactory: async () => optionsOf({ name, load: () => name }),
      });
    const both = { provide: 'both', inject: ['books', 'authors'], useFactory: (...caches) => caches };
    const app = await start({
      module: class {},
      imports: [register('books'), register('authors')],
      providers: [both],
    });
    expect(await Promise.all(app.get('both').map((cache) => cache.get('a')))).toEqual(['books', 'authors']);
  });

  it.each([
    [{ redis: undefined }, /redis:\/\/localhost:6379[^]*at redis/],
    [{ redis: 'localhost:6379' }, /expected a URL/],
    [{ name: 'a:*' }, /at name/],
    [{ ttlMs: '60' }, /at ttlMs/],
    [{ ttl: 60 }, /"ttl"/],
  ])('refuses the options %j', (options, message) => expect(newProcess(options)).rejects.toThrow(message));

  it.each([[undefined], [['a', 'b']], [1], ['\ud800']])('refuses the id %j', async (id) =>
    expect((await newProcess()).get(id)).rejects.toThrow('must be a string'),
  );
});
