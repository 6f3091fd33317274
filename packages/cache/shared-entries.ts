import { randomBytes } from 'node:crypto';
import type { CacheStore } from './cache-store.js';
import {
  formatContent,
  letterOf,
  startPositionKey,
  newIncarnation,
  parseGeneration,
  type CacheEntry,
  type PositionKey,
  type CacheGeneration,
  type Held,
} from './entry.js';
import { probeWrite } from './redis-checks.js';

/** Result of a lookup that may load. */
export interface Leased extends Held {
  /**
   * `leased`: the caller loads, and may store. `taken`: another process is loading. `unknown`: the filter
   * excludes the id. `unleased`: the caller requested no lease.
   */
  readonly verdict: 'leased' | 'taken' | 'unknown' | 'unleased';
  readonly token: string;
  /** Raw state of the filter; null while it is incomplete. */
  readonly complete: string | null;
}

export interface LeaseRequest {
  /** 0 for no lease. */
  readonly leaseMs: number;
  /** Position up to which the filter must be complete; undefined for no filter. */
  readonly filter: { readonly covers: PositionKey; readonly builtAfter: string } | undefined;
}

export type StoreOutcome = 'stored' | 'lease-lost' | 'below-floor' | 'older' | 'no-space';

/** Keys invalidated by one script. Redis runs no other command meanwhile. */
const maxBatchSize = 100;
const keysPerScan = 1_000;

/** The entries of one cache in Redis. Methods return undefined while Redis is unavailable. */
export class SharedEntries {
  readonly knownKey: string;
  private readonly spaceKey: string;
  private readonly lookUps: { readonly id: string; readonly resolve: (held: Held | undefined) => void }[] =
    [];

  constructor(
    private readonly store: CacheStore,
    private readonly name: string,
    private readonly floorTtlMs: number,
  ) {
    this.spaceKey = `${name}@space`;
    this.knownKey = `${name}@known`;
  }

  /** The lookups of one turn of the event loop share a command. */
  lookUp(id: string): Promise<Held | undefined> {
    return new Promise((resolve) => {
      if (this.lookUps.push({ id, resolve }) === 1) setImmediate(() => void this.sendLookUps());
    });
  }

  private async sendLookUps(): Promise<void> {
    const lookUps = this.lookUps.splice(0);
    const keys = [...lookUps.map(({ id }) => this.entryKey(id)), this.spaceKey];
    const texts = await this.store.run('mget', async (redis) => {
      // A Redis that refuses writes also refuses the invalidations of other processes, and still serves reads.
      // Both commands leave in one packet.
      redis.stream.cork();
      const replies = Promise.all([redis.mget(keys), probeWrite(redis)]);
      redis.stream.uncork();
      return (await replies)[0];
    });
    const generation = parseGeneration(texts?.at(-1));
    lookUps.forEach(({ resolve }, index) => resolve(texts && { text: texts[index] ?? null, generation }));
  }

  async lease(id: string, { leaseMs, filter }: LeaseRequest): Promise<Leased | undefined> {
    const token = randomBytes(8).toString('hex');
    const keys = [this.entryKey(id), this.leaseKey(id), this.spaceKey, this.knownKey];
    const { covers, builtAfter } = filter ?? { covers: startPositionKey, builtAfter: '' };
    const filtering = filter === undefined ? '0' : '1';
    const answer = (await this.store.run('cacheLease', (redis) =>
      redis.cacheLease(...keys, id, token, leaseMs, filtering, covers, builtAfter),
    )) as [string | null, string | null, Leased['verdict'], string | null] | undefined;
    if (answer === undefined) return undefined;
    const [text, space, verdict, complete] = answer;
    return { text, generation: parseGeneration(space), verdict, token, complete };
  }

  async put(
    id: string,
    { token, entry, ttlMs }: { token: string; entry: CacheEntry; ttlMs: number },
  ): Promise<StoreOutcome | undefined> {
    const keys = [this.entryKey(id), this.leaseKey(id), this.spaceKey];
    const content = [letterOf(entry.kind), formatContent(entry)];
    const outcome = await this.store.run('cacheStore', (redis) =>
      redis.cacheStore(...keys, token, entry.atLeast, ...content, ttlMs),
    );
    return outcome as StoreOutcome | undefined;
  }

  /** Stores a value even if a write came in between. */
  async putBlindly(id: string, text: string, ttlMs: number): Promise<void> {
    await this.store.run('set', (redis) => redis.set(this.entryKey(id), text, 'PX', ttlMs));
  }

  async release(id: string, token: string): Promise<void> {
    await this.store.run('cacheDrop', (redis) => redis.cacheDrop(this.leaseKey(id), token));
  }

  /** Deletes the key if its content is still `text`. */
  async drop(id: string, text: string): Promise<void> {
    await this.store.run('cacheDrop', (redis) => redis.cacheDrop(this.entryKey(id), text));
  }

  /** Deletes the keys without leases, as most implementations of cache-aside do. */
  async dropBlindly(ids: readonly string[]): Promise<boolean> {
    const dropped = await this.store.run('del', (redis) => redis.del(...ids.map((id) => this.entryKey(id))));
    return dropped !== undefined;
  }

  /** Deletes all keys of this cache, and no others: Redis may be shared. False if Redis is unavailable. */
  async dropAll(): Promise<boolean> {
    const dropped = await this.store.run('scan', async (redis) => {
      const batches = redis.scanStream({ match: `${this.name}[:@]*`, count: maxBatchSize });
      for await (const keys of batches as AsyncIterable<string[]>) if (keys.length > 0) await redis.del(keys);
      return true;
    });
    return dropped === true;
  }

  /** False if Redis has not received all of them. `returning`: Redis has just become available again. */
  async invalidate(ids: readonly string[], floor: PositionKey, returning: boolean): Promise<boolean> {
    for (let from = 0; from < ids.length; from += maxBatchSize) {
      const batch = ids.slice(from, from + maxBatchSize);
      const keys = [this.knownKey, ...batch.flatMap((id) => [this.entryKey(id), this.leaseKey(id)])];
      const run = returning ? this.store.attempt.bind(this.store) : this.store.run.bind(this.store);
      const done = await run('cacheInvalidate', (redis) =>
        redis.cacheInvalidate(keys.length, ...keys, floor, this.floorTtlMs, ...batch),
      );
      if (done === undefined) return false;
    }
    return true;
  }

  /** Invalidates all entries, and the filter, which may lack new ids. False if Redis has not received it. */
  async invalidateAll(floor: PositionKey): Promise<boolean> {
    const dropped = await this.store.attempt('del', (redis) => redis.del(this.knownKey));
    if (dropped === undefined) return false;
    // The entries of a database without replicas have no positions, so no floor is above them.
    if (floor === startPositionKey && !(await this.dropEntries())) return false;
    return (await this.settle(floor, true)) !== undefined;
  }

  /** Also ends the leases. The generation stays, since a new one would let processes use their own copies. */
  private async dropEntries(): Promise<boolean> {
    let cursor = '0';
    do {
      const next = await this.store.attempt('scan', async (redis) => {
        const [after, keys] = await redis.scan(cursor, 'MATCH', `${this.name}[:@]*`, 'COUNT', keysPerScan);
        const outdated = keys.filter((key) => key !== this.spaceKey);
        if (outdated.length > 0) await redis.del(outdated);
        return after;
      });
      if (next === undefined) return false;
      cursor = next;
    } while (cursor !== '0');
    return true;
  }

  /** Invalidates all entries and the filter without a floor: the next load creates a new generation. */
  async dropGeneration(): Promise<void> {
    await this.store.attempt('del', (redis) => redis.del(this.spaceKey, this.knownKey));
  }

  /** Creates the generation if it is missing; `raise` raises the floor of an existing one. */
  async settle(floor: PositionKey, raise: boolean): Promise<CacheGeneration | undefined> {
    const answer = await this.store.attempt('cacheSpace', (redis) =>
      redis.cacheSpace(this.spaceKey, newIncarnation(), floor, raise ? '1' : '0'),
    );
    return parseGeneration(answer as string | undefined);
  }

  private entryKey(id: string): string {
    return `${this.name}:${id}`;
  }

  private leaseKey(id: string): string {
    return `${this.name}@lease:${id}`;
  }
}
