import { z } from 'zod';
import { Cache } from '#cache/cache.js';
import type { CacheRequirement, CacheOptions, CacheSource, Found, Loaded } from '#cache/cache-options.js';
import { CacheStore, SilenceWatch } from '#cache/cache-store.js';
import type { RedisConfig } from 'tristate-shop/cache';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import { startPosition, type Position } from '#database/postgres/position.js';
import type { CacheProtection, CacheProtections } from '#contract/control/settings.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

const productSchema = z.object({ sku: z.string(), priceMinor: z.int() });
export type PricedProduct = z.infer<typeof productSchema>;

export const anything: CacheRequirement = { allowed: true, atLeast: startPosition };
const deadlineMs = 30_000;
const anyLsn = 1_000n;
const recordBytes = 64n;

/** A database with a primary, a replica that the test moves on, and loads that the test holds up. */
export class SourceForTest implements CacheSource<PricedProduct> {
  readonly asked: string[] = [];
  readonly askedPrimary: string[] = [];
  failure: Error | undefined;
  /** Fails only the loads from the primary. */
  failureOfPrimary: Error | undefined;
  private epochNow = 1;
  private lsn = anyLsn;
  private products = new Map<string, PricedProduct>();
  private replica: { products: Map<string, PricedProduct>; lsn: bigint } | undefined;
  private gate: Promise<void> | undefined;

  /** @returns the position that shows the write */
  write(sku: string, priceMinor: number): Position {
    this.products.set(sku, { sku, priceMinor });
    this.lsn += recordBytes;
    return this.here();
  }

  /** Stops the replication. Loads then read from the lagging replica. */
  freezeReplica(): void {
    this.replica = { products: new Map(this.products), lsn: this.lsn };
  }

  /** Loads read now, and return when the returned function is called. */
  holdLoads(): () => void {
    let release: () => void = () => undefined;
    this.gate = new Promise((resolve) => (release = resolve));
    return () => {
      this.gate = undefined;
      release();
    };
  }

  failOver(): void {
    this.epochNow += 1;
    this.replica = undefined;
  }

  async load(skus: readonly string[]): Promise<Loaded<PricedProduct>> {
    this.asked.push(...skus);
    const { products, lsn } = this.replica ?? { products: this.products, lsn: this.lsn };
    return this.answer(products, lsn);
  }

  async loadLatest(skus: readonly string[]): Promise<Loaded<PricedProduct>> {
    this.asked.push(...skus);
    this.askedPrimary.push(...skus);
    if (this.failureOfPrimary !== undefined) throw this.failureOfPrimary;
    return this.answer(this.products, this.lsn);
  }

  position(): Promise<Position> {
    return this.failure === undefined ? Promise.resolve(this.here()) : Promise.reject(this.failure);
  }

  epoch(): number {
    return this.epochNow;
  }

  private here(): Position {
    return { epoch: this.epochNow, lsn: this.lsn };
  }

  private async answer(products: Map<string, PricedProduct>, lsn: bigint): Promise<Loaded<PricedProduct>> {
    const { failure, epochNow: epoch } = this;
    const values = new Map(products);
    await this.gate;
    if (failure !== undefined) throw failure;
    return { values, atLeast: { epoch, lsn: lsn - 1n }, atMost: { epoch, lsn } };
  }
}

/** Process with a cache, its counters, settings and clock. */
export interface ProcessForTest<Value> {
  readonly cache: Cache<Value>;
  readonly store: CacheStore;
  readonly metrics: Metrics;
  readonly switches: Record<CacheProtection, boolean>;
  read(id: string, requirement?: CacheRequirement): Promise<Found<Value>>;
  results(): Promise<Record<string, number>>;
  stores(): Promise<Record<string, number>>;
  invalidations(): Promise<Record<string, number>>;
  passes(ms: number): void;
  isUp(): Promise<void>;
  isAway(): Promise<void>;
  close(): void;
}

export const allOn = (): Record<CacheProtection, boolean> => ({
  nullMarker: true,
  filter: true,
  singleFlight: true,
  staleWhileRevalidate: true,
  jitter: true,
  boundedLoads: true,
  versions: true,
  localCopies: true,
});

export const options: CacheOptions<PricedProduct> = {
  name: 'product',
  schema: productSchema,
  ttlMs: 60_000,
  absentTtlMs: 30_000,
  staleMs: 20_000,
  maxStaleMs: 300_000,
  floorTtlMs: 60_000,
};

/** @param makeCache by default a cache of priced products from `source` */
export async function newProcessForTest(
  redisUrl: string,
  source: CacheSource<PricedProduct>,
): Promise<ProcessForTest<PricedProduct>> {
  return newCachingProcess(redisUrl, (parts) => new Cache(parts, options, source), new SilenceWatch());
}

type Parts = ConstructorParameters<typeof Cache>[0];

/**
 * A long timeout for tests that count queries: a pause of the machine must not look like an outage of Redis.
 */
const patientTurns = 100;

export async function newCachingProcess<Value>(
  redis: string | RedisConfig,
  makeCache: (parts: Parts) => Cache<Value>,
  watch = new SilenceWatch(patientTurns),
): Promise<ProcessForTest<Value>> {
  const metrics = newMetricsForTest();
  const store = new CacheStore(typeof redis === 'string' ? { url: redis } : redis, metrics, silent, watch);
  const switches = allOn();
  let aheadMs = 0;
  const cache = makeCache({
    store,
    metrics,
    logger: silent,
    protections: (): CacheProtections => switches,
    now: () => Date.now() + aheadMs,
  });
  const until = (what: string, up: boolean): Promise<void> =>
    waitUntil(what, deadlineMs, () => Promise.resolve(store.up === up ? true : undefined)).then(
      () => undefined,
    );
  const process: ProcessForTest<Value> = {
    cache,
    store,
    metrics,
    switches,
    read: (id, requirement = anything) => cache.read(id, requirement),
    results: () => byLabel(metrics.cacheReads, 'result'),
    stores: () => byLabel(metrics.cacheStores, 'outcome'),
    invalidations: () => byLabel(metrics.cacheInvalidations, 'outcome'),
    passes: (ms) => (aheadMs += ms),
    isUp: () => until('Redis answers', true),
    isAway: () => until('Redis is away', false),
    close: () => {
      cache.close();
      store.close();
    },
  };
  await process.isUp();
  return process;
}

export async function byLabel(
  counter: {
    get(): Promise<{ values: { labels: Partial<Record<string, string | number>>; value: number }[] }>;
  },
  label: string,
): Promise<Record<string, number>> {
  const { values } = await counter.get();
  return Object.fromEntries(values.map(({ labels, value }) => [String(labels[label]), value]));
}
