import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { CacheRequirement, Found } from './cache-options.js';
import type { Cache } from './cache.js';

/** While the cache is in use, the database's identity is read again at this interval, in the background. */
const checkIntervalMs = 500;
/** After a longer pause, the cache waits for the identity, because the database may have been replaced meanwhile. */
const maxUncheckedMs = 1_000;
/** The cache must keep working while the database is silent, so it waits no longer than this. */
const maxWaitMs = 250;

/**
 * Keeps a cache apart from the caches of all other databases on the same Redis, whether they belong to other shops or to this
 * shop before a restore. The database's identity is a part of each key. If the identity changes, a new and empty cache
 * replaces the current cache, and the old keys expire.
 */
export class CacheService<Value> {
  /** Until the database has responded, a random identity shares nothing with other processes. */
  private identity = randomBytes(8).toString('hex');
  private cache: Cache<Value>;
  private checkedAtMs = Number.NEGATIVE_INFINITY;
  private isChecking = false;
  private waiting: Promise<void> | undefined;

  constructor(
    private readonly newCache: (identity: string) => Cache<Value>,
    private readonly readIdentity: () => Promise<string>,
    private readonly nowMs: () => number = () => performance.now(),
  ) {
    this.cache = newCache(this.identity);
  }

  /** Reads the identity. If the database is unavailable, the last known identity stays. */
  async check(): Promise<void> {
    const identity = await this.readIdentity().catch(() => this.identity);
    if (identity === this.identity) return;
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

  invalidate(ids: readonly string[]): Promise<void> {
    return this.use((cache) => cache.invalidate(ids));
  }

  evict(id?: string): Promise<boolean> {
    return this.use((cache) => cache.evict(id));
  }

  close(): void {
    this.cache.close();
  }

  private use<Result>(work: (cache: Cache<Value>) => Promise<Result>): Promise<Result> {
    this.checkIfDue();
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
