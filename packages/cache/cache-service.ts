import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { startPosition, type CacheRequirement, type Found } from './cache-options.js';
import type { CacheStore } from './cache-store.js';
import type { Cache } from './cache.js';

/** While the cache is in use, the database's identity is read again at this interval, in the background. */
const checkIntervalMs = 500;
/** After a longer pause, the cache waits for the identity, because the database may have been replaced meanwhile. */
const maxUncheckedMs = 1_000;
/** The cache must keep working while the database is silent, so it waits no longer than this. */
const maxWaitMs = 250;
const anyPosition: CacheRequirement = { allowed: true, atLeast: startPosition };

/** What JSON makes of a value: a `Date`, for example, becomes a string. */
export type Json<Value> = Value extends { toJSON(): infer Text }
  ? Text
  : Value extends object
    ? { [Key in keyof Value]: Json<Value[Key]> }
    : Value;

/**
 * The cache that an application injects. `get` and `invalidate` suffice for a function without positions.
 *
 * If the source has an identity, that is a part of each key. This keeps the cache apart from the caches of all other
 * databases on the same Redis, whether they belong to other shops or to this shop before a restore. If the identity changes, a new and empty cache
 * replaces the current cache, and the old keys expire.
 */
export class CacheService<Value = unknown> {
  /** Until the database has responded, a random identity shares nothing with other processes. */
  private identity = randomBytes(8).toString('hex');
  private cache: Cache<Value>;
  private checkedAtMs = Number.NEGATIVE_INFINITY;
  private isChecking = false;
  private waiting: Promise<void> | undefined;

  constructor(
    private readonly store: Pick<CacheStore, 'close'>,
    private readonly newCache: (identity?: string) => Cache<Value>,
    private readonly readIdentity: (() => Promise<string>) | undefined,
    private readonly nowMs: () => number = () => performance.now(),
  ) {
    this.cache = newCache(readIdentity && this.identity);
  }

  /** Returns a copy of the cached value, and loads it if it is missing. Undefined if there is no value. */
  async get(id: string): Promise<Json<Value> | undefined> {
    const { value } = await this.read(checkId(id), anyPosition);
    return value === undefined ? undefined : (JSON.parse(JSON.stringify(value)) as Json<Value>);
  }

  /** Call this after a write has been committed, also for a new id. While Redis is unavailable, the invalidation is kept. */
  async invalidate(ids: string | readonly string[]): Promise<void> {
    const checked = [ids].flat().map(checkId);
    await this.use((cache) => cache.invalidate(checked));
  }

  /** Reads the identity. If the database is unavailable, the last known identity stays. */
  async check(): Promise<void> {
    const identity = await this.readIdentity?.().catch(() => undefined);
    if (identity === undefined || identity === this.identity) return;
    this.cache.close();
    this.identity = identity;
    this.cache = this.newCache(identity);
  }

  read(id: string, requirement: CacheRequirement): Promise<Found<Value>> {
    return this.use((cache) => cache.read(id, requirement));
  }

  peek(id: string): Promise<Found<Value> | undefined> {
    return this.use((cache) => cache.peek(id));
  }

  announce(ids: readonly string[]): Promise<void> {
    return this.use((cache) => cache.announce(ids));
  }

  evict(id?: string): Promise<boolean> {
    return this.use((cache) => cache.evict(id));
  }

  close(): void {
    this.cache.close();
    this.store.close();
  }

  private use<Result>(work: (cache: Cache<Value>) => Promise<Result>): Promise<Result> {
    if (this.readIdentity !== undefined) this.checkIfDue();
    return this.waiting === undefined ? work(this.cache) : this.waiting.then(() => work(this.cache));
  }

  private checkIfDue(): void {
    const uncheckedMs = this.nowMs() - this.checkedAtMs;
    if (uncheckedMs >= checkIntervalMs && !this.isChecking) this.beginCheck(uncheckedMs > maxUncheckedMs);
  }

  private beginCheck(mustWait: boolean): void {
    this.isChecking = true;
    this.checkedAtMs = this.nowMs();
    const checked = this.check().finally(() => (this.isChecking = false));
    if (!mustWait) return;
    const timeout = delay(maxWaitMs, undefined, { ref: false });
    this.waiting = Promise.race([checked, timeout]).finally(() => (this.waiting = undefined));
  }
}

/** An array from a query string would shift the arguments of a whole batch, and lone surrogates all become one key. */
function checkId(id: unknown): string {
  if (typeof id === 'string' && id.isWellFormed()) return id;
  throw new TypeError(
    `An id of the cache must be a string of Unicode characters, but this ${typeof id} is not.`,
  );
}
