import { randomUUID } from 'node:crypto';
import { Batcher, maxBatchSize } from './batcher.js';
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
  readonly id: string;
  /** 0 for no lease. */
  readonly leaseMs: number;
  /** Position up to which the filter must be complete; undefined for no filter. */
  readonly filter: { readonly covers: PositionKey; readonly builtAfter: string } | undefined;
}

interface StoreRequest {
  readonly id: string;
  readonly token: string;
  readonly entry: CacheEntry;
  readonly ttlMs: number;
}

export type StoreOutcome = 'stored' | 'lease-lost' | 'below-floor' | 'older' | 'no-space';

const keysPerScan = 1_000;

/** The entries of one cache in Redis. Methods return undefined while Redis is unavailable. */
export class SharedEntries {
  readonly knownKey: string;
  readonly spaceKey: string;
  /** The key of an entry is this text, followed by its id. */
  readonly entryPrefix: string;
  private readonly lookUps: Batcher<string, Held[] | undefined>;
  private readonly leases = new Batcher((requests: readonly LeaseRequest[]) => this.sendLeases(requests));
  private readonly puts = new Batcher((requests: readonly StoreRequest[]) => this.sendPuts(requests));

  constructor(
    private readonly store: CacheStore,
    private readonly name: string,
    private readonly floorTtlMs: number,
    /** Unnecessary in the shop, whose services start the requests of a turn together. */
    batchesSpanTurn = false,
  ) {
    this.lookUps = new Batcher((ids) => this.sendLookUps(ids), batchesSpanTurn);
    this.entryPrefix = `${name}:`;
    this.spaceKey = `${name}@space`;
    this.knownKey = `${name}@known`;
  }

  lookUp(id: string): Promise<Held | undefined> {
    return this.lookUps.add(id, itemAt);
  }

  lease(request: LeaseRequest): Promise<Leased | undefined> {
    return this.leases.add(request, itemAt);
  }

  put(request: StoreRequest): Promise<StoreOutcome | undefined> {
    return this.puts.add(request, itemAt);
  }

  private async sendLookUps(ids: readonly string[]): Promise<Held[] | undefined> {
    const keys = [...ids.map((id) => this.entryKey(id)), this.spaceKey];
    const texts = await this.store.run('mget', async (redis) => {
      // A Redis that refuses writes also refuses the invalidations of other processes, and still serves reads.
      // Both commands leave in one packet.
      redis.stream.cork();
      const replies = Promise.all([redis.mget(keys), probeWrite(redis)]);
      redis.stream.uncork();
      return (await replies)[0];
    });
    const generation = parseGeneration(texts?.pop());
    return texts?.map((text) => ({ text, generation }));
  }

  private async sendLeases(requests: readonly LeaseRequest[]): Promise<Leased[] | undefined> {
    const token = randomUUID();
    const keys = [this.spaceKey, this.knownKey, ...requests.flatMap(({ id }) => this.keysOf(id))];
    const values = requests.flatMap(({ id, leaseMs, filter }) => [
      id,
      leaseMs,
      filter?.covers ?? '',
      filter?.builtAfter ?? '',
    ]);
    const reply = (await this.store.run('cacheLease', (redis) =>
      redis.cacheLease(keys.length, ...keys, token, ...values),
    )) as (string | null)[] | undefined;
    if (reply === undefined) return undefined;
    const [space, complete = null, ...pairs] = reply;
    const generation = parseGeneration(space);
    return requests.map((_, index) => {
      const verdict = pairs[2 * index + 1] as Leased['verdict'];
      return { text: pairs[2 * index] ?? null, generation, verdict, token, complete };
    });
  }

  private async sendPuts(requests: readonly StoreRequest[]): Promise<StoreOutcome[] | undefined> {
    const keys = [this.spaceKey, ...requests.flatMap(({ id }) => this.keysOf(id))];
    const values = requests.flatMap(({ token, entry, ttlMs }) => [
      token,
      letterOf(entry.kind),
      formatContent(entry),
      ttlMs,
    ]);
    const outcomes = await this.store.run('cacheStore', (redis) =>
      redis.cacheStore(keys.length, ...keys, ...values),
    );
    return outcomes as StoreOutcome[] | undefined;
  }

  /** Stores a value even if a write came in between. */
  async putBlindly(id: string, text: string, ttlMs: number): Promise<void> {
    await this.store.run('set', (redis) => redis.set(this.entryKey(id), text, 'PX', ttlMs));
  }

  /** Ends a lease now, or `afterMs` from now. A lease that has ended does not return. */
  async release(id: string, token: string, afterMs = 0): Promise<void> {
    await this.store.run('cacheDrop', (redis) => redis.cacheDrop(this.leaseKey(id), token, afterMs));
  }

  /** Deletes the key if its content is still `text`. */
  async drop(id: string, text: string): Promise<void> {
    await this.store.run('cacheDrop', (redis) => redis.cacheDrop(this.entryKey(id), text, 0));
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
      const keys = [this.knownKey, ...batch.flatMap((id) => this.keysOf(id))];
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

  private keysOf(id: string): [entry: string, lease: string] {
    return [this.entryKey(id), this.leaseKey(id)];
  }

  private entryKey(id: string): string {
    return this.entryPrefix + id;
  }

  private leaseKey(id: string): string {
    return `${this.name}@lease:${id}`;
  }
}

function itemAt<Item>(items: readonly Item[] | undefined, index: number): Item | undefined {
  return items?.[index];
}
