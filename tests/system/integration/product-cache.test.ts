import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Redis } from 'ioredis';
import { CacheService } from 'tristate-shop/cache';
import { startPosition } from '#database/postgres/position.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { currentReading } from '#service-kit/logging/correlation.js';
import type { Database } from '#database/postgres/database.js';
import { addProduct } from '#services/inventory/domain/add-product.js';
import type { Product } from '#services/inventory/domain/products.js';
import { Cache } from '#cache/cache.js';
import { productCacheOptions } from '#services/inventory/adapters/product-cache.js';
import { ProductSource } from '#services/inventory/adapters/product-source.js';
import { PostgresProducts } from '#services/inventory/adapters/products.js';
import { waitUntil } from '../e2e/wait-until.js';
import { byLabel, newCachingProcess, type ProcessForTest } from './cache-for-test.js';
import { newMetricsForTest, newOwnPostgresForTest, type OwnPostgresForTest } from './postgres-for-test.js';
import { newRedisForTest, type RedisForTest } from './redis-for-test.js';

jest.setTimeout(300_000);

const deadlineMs = 60_000;
const maxReplicaLagMs = 10_000;
/** Longer than the freshness of a value, and shorter than its maximal age during a reload. */
const hotExpiryMs = 10_001;

/** Counts the queries to PostgreSQL for many concurrent readers. */
describe('the cache of products', () => {
  let redis: RedisForTest;
  let direct: Redis;
  let postgres: OwnPostgresForTest;
  let database: Database;
  let products: PostgresProducts;
  let sql: ReturnType<typeof newMetricsForTest>;
  let shops: ProcessForTest<Product>[];
  let asked: Record<string, number>;

  beforeAll(async () => {
    postgres = await newOwnPostgresForTest();
    redis = await newRedisForTest();
    direct = new Redis(redis.url);
    direct.on('error', () => undefined);
    sql = newMetricsForTest();
    database = await postgres.open('shop', ['inventory'], sql);
    products = new PostgresProducts(database, database);
  });
  afterAll(async () => {
    direct.disconnect();
    await Promise.all([redis.remove(), postgres.remove()]);
  });

  beforeEach(async () => {
    await direct.flushall();
    const config = { level: 'eventual', readYourWrites: 'token', windowMs: 1, waitMs: 1 } as const;
    const reader = new ConsistentReader(database, { ...config, replicated: true }, sql, currentReading);
    const source = new ProductSource(reader, database);
    const newShop = (): Promise<ProcessForTest<Product>> =>
      newCachingProcess(redis.url, (parts) => new Cache(parts, productCacheOptions(maxReplicaLagMs), source));
    shops = [await newShop(), await newShop()];
    asked = await statements();
  });
  afterEach(() => {
    for (const shop of shops) shop.close();
  });

  const statements = async (): Promise<Record<string, number>> => {
    const { values } = await sql.sql.get();
    const counts = values.filter(({ metricName }) => metricName?.endsWith('_count') === true);
    return byLabel({ get: () => Promise.resolve({ values: counts }) }, 'statement');
  };
  /** Since the test began. */
  const queries = async (statement = 'product-by-skus'): Promise<number> =>
    ((await statements())[statement] ?? 0) - (asked[statement] ?? 0);
  /** Products that were asked of the database, several of them in one statement. */
  const loads = async (): Promise<number> => {
    const counts = await Promise.all(shops.map(({ metrics }) => byLabel(metrics.cacheLoads, 'cache')));
    return counts.reduce((sum, { product = 0 }) => sum + product, 0);
  };
  const shop = (): ProcessForTest<Product> => shops[0] as ProcessForTest<Product>;
  const other = (): ProcessForTest<Product> => shops[1] as ProcessForTest<Product>;
  const switchOff = (name: keyof ProcessForTest<Product>['switches']): void => {
    for (const { switches } of shops) switches[name] = false;
  };
  const crowd = async (readers: number, sku: string): Promise<void> => {
    const half = Array.from({ length: readers / 2 }, () => sku);
    await Promise.all([...half.map((one) => shop().read(one)), ...half.map((one) => other().read(one))]);
  };
  const buildFilter = async (): Promise<void> => {
    let tries = 0;
    await waitUntil('the filter is built', deadlineMs, async () => {
      await shop().read(`NO-SUCH-SKU-${(tries += 1)}`);
      return (await direct.hexists('product@known', '@complete')) === 1 ? true : undefined;
    });
    asked = await statements();
  };

  describe('on a Redis that holds the entries of another database', () => {
    const eventual = { allowed: true, atLeast: startPosition };
    const product = (priceMinor: number) => ({ sku: 'SAME-1', name: 'Same', priceMinor, available: 1 });

    async function openCache(own: Database) {
      const config = {
        level: 'eventual',
        readYourWrites: 'token',
        windowMs: 1,
        waitMs: 1,
        replicated: false,
      } as const;
      const source = new ProductSource(new ConsistentReader(own, config, sql, currentReading), own);
      let cache: CacheService<Product> | undefined;
      const opened = await newCachingProcess(redis.url, (parts) => {
        const newCache = (cluster?: string) =>
          new Cache(parts, { ...productCacheOptions(maxReplicaLagMs), cluster }, source);
        cache = new CacheService(parts.store, newCache, () => source.identity());
        return newCache('unused');
      });
      shops.push(opened);
      await cache!.check();
      return cache!;
    }

    it('serves only its own products, and shares them with the other instances of its shop', async () => {
      const otherDatabase = await postgres.open('other_shop', ['inventory'], sql);
      await products.add(product(1));
      await new PostgresProducts(otherDatabase, otherDatabase).add(product(2));
      const caches = [await openCache(database), await openCache(otherDatabase), await openCache(database)];
      const found = [];
      for (const cache of caches) found.push(await cache.read('SAME-1', eventual));
      expect(found.map(({ value }) => value?.priceMinor)).toEqual([1, 2, 1]);
      expect(await direct.keys('*/product:SAME-1')).toHaveLength(2);
    });

    it('forgets the products of a table that was restored', async () => {
      const restored = await postgres.open('restored_shop', ['inventory'], sql);
      const table = new PostgresProducts(restored, restored);
      await table.add(product(1));
      const cache = await openCache(restored);
      expect((await cache.read('SAME-1', eventual)).value).toEqual(product(1));
      await restored.run({ name: 'test-restore', text: 'TRUNCATE inventory.products' }, []);
      await table.add(product(3));
      await cache.check();
      expect((await cache.read('SAME-1', eventual)).value).toEqual(product(3));
    });
  });

  describe('for an unknown SKU', () => {
    it('queries the database once for 10,000 readers, and once again after the expiry', async () => {
      switchOff('filter');
      const all = (): Promise<unknown> =>
        Promise.all(Array.from({ length: 10_000 }, () => shop().read('NO-SUCH-SKU')));
      await all();
      expect(await queries()).toBe(1);
      shop().passes(2_000);
      await all();
      expect(await queries()).toBe(2);
    });

    it('queries it at most once in each process for concurrent readers', async () => {
      switchOff('filter');
      await crowd(10_000, 'NO-SUCH-SKU');
      expect(await queries()).toBeLessThanOrEqual(shops.length);
    });

    it('queries it for each reader without protection', async () => {
      for (const name of ['filter', 'nullMarker', 'singleFlight', 'versions', 'localCopies'] as const)
        switchOff(name);
      await crowd(200, 'NO-SUCH-SKU');
      expect(await loads()).toBe(200);
    });

    it('does not query it for 10,000 different SKUs, and stores none of them', async () => {
      await buildFilter();
      const keys = await direct.dbsize();
      await Promise.all(Array.from({ length: 10_000 }, (_, index) => other().read(`RANDOM-${index}`)));
      expect(await queries()).toBe(0);
      expect(await queries('product-all-skus')).toBe(0);
      expect(await direct.dbsize()).toBeLessThanOrEqual(keys);
      expect(await other().results()).toEqual({ unknown: 10_000 });
    });

    it('queries it for each of the SKUs without the filter', async () => {
      switchOff('filter');
      await Promise.all(Array.from({ length: 200 }, (_, index) => other().read(`RANDOM-${index}`)));
      expect(await loads()).toBe(200);
    });
  });

  describe('for a new SKU', () => {
    const product = (sku: string): Product => ({ sku, name: 'New', priceMinor: 1, available: 1 });

    it('shows it at once in every process, even if its absence was cached', async () => {
      await buildFilter();
      await crowd(100, 'CREATED-1');
      expect(await addProduct(products, shop().cache, product('CREATED-1'))).toBe('added');
      for (const one of shops) expect((await one.read('CREATED-1')).value).toEqual(product('CREATED-1'));
      switchOff('filter');
      await crowd(100, 'CREATED-2');
      expect(await addProduct(products, shop().cache, product('CREATED-2'))).toBe('added');
      for (const one of shops) expect((await one.read('CREATED-2')).value).toEqual(product('CREATED-2'));
      expect(await addProduct(products, shop().cache, product('CREATED-2'))).toBe('sku-taken');
    });

    it('finds it while the filter is rebuilt', async () => {
      // Announced, then the filter is lost, and built before the commit.
      await shop().cache.announce(['CREATED-3']);
      await direct.del('product@known');
      await buildFilter();
      await products.add(product('CREATED-3'));
      await shop().cache.invalidate(['CREATED-3']);
      expect((await other().read('CREATED-3')).value).toEqual(product('CREATED-3'));
    });

    it('finds it for a session that has seen it, even if Redis missed the update', async () => {
      await buildFilter();
      await products.add(product('CREATED-4'));
      const atLeast = await database.position();
      const found = await other().read('CREATED-4', { allowed: true, atLeast });
      expect(found.value).toEqual(product('CREATED-4'));
    });

    it('has it known though it came past the shop, when the filter has grown old', async () => {
      await buildFilter();
      await products.add(product('CREATED-5'));
      expect((await other().read('CREATED-5')).value).toBeUndefined();
      other().passes(60_001);
      expect((await other().read('CREATED-5')).value).toEqual(product('CREATED-5'));
    });
  });

  it('loads the products of concurrent readers in one statement, and gives each reader its own product', async () => {
    const { items } = await products.search({ query: '', page: 1, pageSize: 50 });
    await buildFilter();
    const found = await Promise.all(items.map(({ sku }) => shop().read(sku)));
    expect(found.map(({ value }) => value)).toEqual(items);
    expect(await queries()).toBe(1);
    const stored = await Promise.all(items.map(({ sku }) => other().read(sku)));
    expect(stored.map(({ value }) => value)).toEqual(items);
    expect(await other().results()).toEqual({ hit: items.length });
  });

  describe('for a popular SKU', () => {
    const hot = 'MUG-BLU-1';

    it('queries the database at most once in each process for 5,000 readers of a missing entry', async () => {
      await shop().read(hot);
      asked = await statements();
      await direct.del(`product:${hot}`);
      await crowd(5_000, hot);
      expect(await queries()).toBeLessThanOrEqual(shops.length);
    });

    it('queries it once after an expiry, without a delay for 5,000 readers', async () => {
      // With jitter a value is fresh for longer or shorter, and some could not be shown any more.
      for (const { switches } of shops) switches.jitter = false;
      await shop().read(hot);
      asked = await statements();
      for (const one of shops) one.passes(hotExpiryMs);
      await crowd(5_000, hot);
      await waitUntil('it is fetched anew', deadlineMs, async () =>
        (await queries()) >= 1 ? true : undefined,
      );
      await waitUntil('it is fresh', deadlineMs, async () =>
        (await shop().read(hot)).ageMs < hotExpiryMs ? true : undefined,
      );
      expect(await queries()).toBe(1);
      // The new value may arrive during the last reads. Readers that wait have their own counter.
      const { stale = 0, hit = 0, copy = 0, ...waited } = await other().results();
      expect(waited).toEqual({});
      expect(stale + hit + copy).toBe(2_500);
      expect(stale).toBeGreaterThan(0);
    });

    it('queries it for each reader without single flight', async () => {
      await shop().read(hot);
      asked = await statements();
      for (const name of ['singleFlight', 'versions', 'staleWhileRevalidate', 'localCopies'] as const)
        switchOff(name);
      await direct.del(`product:${hot}`);
      await crowd(200, hot);
      expect(await loads()).toBeGreaterThan(100);
    });
  });
});
