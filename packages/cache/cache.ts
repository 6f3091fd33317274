import { setTimeout as sleep } from 'node:timers/promises';
import { ServiceUnavailableException } from '@nestjs/common';
import {
  maxKeptPayloadLength,
  parseEntry,
  EntryReader,
  covers,
  epochOf,
  positionKeyOf,
  positionOf,
  startPositionKey,
  type CacheEntry,
  type EntryReading,
  type PositionKey,
  type Held,
} from './entry.js';
import type {
  CacheRequirement,
  CacheOptions,
  CacheParts,
  CacheSource,
  Found,
  Position,
} from './cache-options.js';
import { CacheLoader, type Fetched } from './cache-loader.js';
import { EntryChanges } from './entry-changes.js';
import { Invalidations } from './invalidations.js';
import { KnownIds } from './known-ids.js';
import { SharedEntries } from './shared-entries.js';
import { LocalFallback } from './local-fallback.js';
import { RecentReads, type RecentRead } from './recent-reads.js';

/** Outcome of a read, as a label in the metrics. */
type ReadResult =
  | 'hit'
  | 'absent'
  | 'stale'
  /** Another read has loaded the value, in this process or another one. */
  | 'shared'
  | 'waited'
  /** The filter excludes the id. */
  | 'unknown'
  /** From the memory of this process, while Redis is unavailable or empty. */
  | 'copy'
  | 'miss'
  /** The cached value is older than the session requires. */
  | 'behind'
  | 'unreadable'
  | 'unavailable'
  /** The consistency level excludes cached values. */
  | 'bypassed'
  | 'degraded';

/** After this many shared loads without a sufficient value, a read loads by itself. */
const maxShared = 3;

const overloaded = (): Error =>
  Object.assign(new ServiceUnavailableException('Too many loads are waiting'), { code: 'overloaded' });

/**
 * Cache-aside: a read queries Redis first, and loads missing values. Every entry contains its position in the
 * database's log. So a read gets what its consistency level promises, and a value read before a write is
 * never stored after it.
 */
export class Cache<Value> {
  private readonly parts: Required<CacheParts>;
  private readonly entries: SharedEntries;
  private readonly changes: EntryChanges;
  private readonly reader: EntryReader<Value>;
  private readonly fallback: LocalFallback;
  private readonly loader: CacheLoader<Value>;
  private readonly invalidations: Invalidations;
  private readonly knownIds: KnownIds | undefined;
  private readonly recent: RecentReads<Value>;

  constructor(
    parts: CacheParts,
    private readonly options: CacheOptions<Value>,
    private readonly source: CacheSource<Value>,
  ) {
    this.parts = { now: Date.now, random: Math.random, overloaded, ...parts };
    const { store, logger, metrics, now } = this.parts;
    const { name, cluster } = options;
    this.entries = new SharedEntries(
      store,
      cluster === undefined ? name : `${cluster}/${name}`,
      options.floorTtlMs,
      source.isPlain,
    );
    this.reader = new EntryReader(this.parts, options, source);
    this.fallback = new LocalFallback(this.parts, options, () => source.epoch());
    this.changes = new EntryChanges(store, this.entries, logger, (ids) => this.followChanges(ids));
    this.recent = new RecentReads({
      keptMs: options.sharedForMs ?? 0,
      lookUp: (id) => this.entries.lookUp(id),
      changes: this.changes,
      epoch: () => source.epoch(),
      now,
    });
    this.knownIds =
      source.allIds === undefined
        ? undefined
        : new KnownIds(
            store,
            this.entries.knownKey,
            source.allIds.bind(source),
            (error) => logger.warn({ err: error, cache: name }, 'the filter of known ids could not be built'),
            now,
          );
    this.loader = new CacheLoader(
      this.parts,
      options,
      source,
      this.entries,
      this.reader,
      this.fallback,
      this.knownIds,
    );
    this.invalidations = new Invalidations(
      this.entries,
      store,
      () => source.position(),
      (outcome, ids) => metrics?.cacheInvalidations.inc({ cache: name, outcome }, ids),
    );
  }

  /** Returns a value that this process can serve without asking Redis; undefined without such a value. */
  readLocally(id: string, { allowed, atLeast }: CacheRequirement): Found<Value> | undefined {
    const { singleFlight, staleWhileRevalidate } = this.parts.protections();
    if (!allowed || !singleFlight) return undefined;
    const recent = this.recent.find(
      id,
      keyOfDemand(atLeast),
      staleWhileRevalidate ? this.options.staleMs : 0,
    );
    if (recent === undefined) return undefined;
    const isStale = this.parts.now() >= recent.entry.freshUntilMs;
    if (isStale) this.loader.refresh(id);
    return this.foundIn(recent.entry, recent.value, isStale ? 'stale' : 'hit');
  }

  /** @throws errors of the load, and the error of `overloaded` if too many loads are waiting */
  async read(id: string, requirement: CacheRequirement): Promise<Found<Value>> {
    if (!requirement.allowed) return this.bypass(id);
    const local = this.readLocally(id, requirement);
    if (local !== undefined) return local;
    const demanded = keyOfDemand(requirement.atLeast);
    const { held, reading } = await this.lookUp(id, demanded);
    if (held !== undefined && reading !== undefined) {
      const found = this.foundHeld(id, held, reading);
      if (found !== undefined) return found;
      if (held.generation === undefined) void this.loader.settle();
    }
    // Refused writes can last for days, too long to serve copies that miss the writes of other processes.
    const copy = this.parts.store.refusesWrites
      ? undefined
      : this.fallback.find(id, demanded, held, this.reader.floorOf(held?.text ?? null));
    if (copy !== undefined) return this.foundIn(copy, this.reader.valueOf(copy), 'copy');
    return this.fetch(id, demanded, reading === undefined ? 'unavailable' : missedBy(reading.kind));
  }

  /**
   * Returns a value without a load: any value up to `maxStaleMs` old, for an overloaded shop. Undefined if
   * there is none.
   */
  async peek(id: string): Promise<Found<Value> | undefined> {
    const recent = this.recent.find(id, startPositionKey);
    if (recent !== undefined) return this.foundIn(recent.entry, recent.value, 'degraded');
    const held = await this.entries.lookUp(id);
    const shared = held?.text === null || held === undefined ? undefined : parseEntry(held.text);
    for (const entry of [shared, this.fallback.last(id)]) {
      // A failover may have lost the value of an earlier epoch.
      if (entry === undefined || entry.payload === '' || epochOf(entry.atLeast) < this.source.epoch())
        continue;
      const value = this.reader.valueOf(entry);
      const ageMs = this.parts.now() - entry.loadedAtMs;
      if (value !== undefined && ageMs <= this.options.maxStaleMs)
        return this.foundIn(entry, value, 'degraded');
    }
    return undefined;
  }

  /** Call this before new ids are committed, so that the filter does not exclude them. */
  async announce(ids: readonly string[]): Promise<void> {
    await this.knownIds?.announce(ids);
  }

  /**
   * Call this after a write to these ids is committed. While Redis is unavailable, the invalidation is kept.
   */
  async invalidate(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    this.loader.forget(ids);
    this.fallback.forget(ids);
    this.recent.forget(ids);
    if (this.parts.protections().versions) await this.invalidations.add(ids);
    else await this.entries.dropBlindly(ids);
    // A timer can end a millisecond early.
    if (this.source.isPlain && this.options.sharedForMs) await sleep(this.options.sharedForMs + 1);
  }

  /** Deletes an entry from Redis, or all of them, as an eviction would. False if Redis is unavailable. */
  evict(id?: string): Promise<boolean> {
    return id === undefined ? this.entries.dropAll() : this.entries.dropBlindly([id]);
  }

  close(): void {
    this.invalidations.close();
    this.changes.close();
  }

  /** Reads an entry from Redis, and keeps a fresh value for later reads. Both results are undefined without Redis. */
  private async lookUp(
    id: string,
    demanded: PositionKey,
  ): Promise<{ held: Held | undefined; reading: EntryReading<Value> | undefined }> {
    const { moment } = this.fallback;
    const lookUp = this.parts.protections().singleFlight ? this.recent.lookUp(id) : undefined;
    const held = await (lookUp?.held ?? this.entries.lookUp(id));
    this.fallback.saw(held?.generation);
    const reading = held === undefined ? undefined : this.reader.read(held, demanded);
    if (lookUp !== undefined) this.recent.end(id, lookUp, sharedOf(reading, held));
    if (reading?.kind === 'fresh') this.fallback.remember(id, reading.entry, moment);
    return { held, reading };
  }

  /** Expired values are reloaded in batches. One lookup for such a batch costs far less than a lookup for each reader. */
  private followChanges(ids: readonly string[]): void {
    const reloaded = ids.filter((id) => this.recent.hasExpired(id));
    this.recent.forget(ids);
    for (const id of reloaded) this.lookUp(id, startPositionKey).catch(() => undefined);
  }

  private async bypass(id: string): Promise<Found<Value>> {
    this.count('bypassed', 'source');
    const { value, atMost, origin } = await this.loader.loads.alone(id);
    return { value, from: 'source', ageMs: 0, atMost: positionOf(atMost), origin };
  }

  private foundHeld(id: string, held: Held, reading: EntryReading<Value>): Found<Value> | undefined {
    switch (reading.kind) {
      case 'stale':
        this.loader.refresh(id);
        return this.foundIn(reading.entry, reading.value, 'stale');
      case 'fresh':
        return this.foundIn(reading.entry, reading.value, reading.value === undefined ? 'absent' : 'hit');
      case 'unreadable':
        this.parts.metrics?.cacheDropped.inc({ cache: this.options.name });
        if (held.text !== null) void this.entries.drop(id, held.text);
        return undefined;
      case 'behind':
      case 'miss':
        return undefined;
    }
  }

  /** @param missed outcome to count if the read loads */
  private async fetch(id: string, atLeast: PositionKey, missed: ReadResult): Promise<Found<Value>> {
    for (let shared = 0; shared < maxShared; shared += 1) {
      const inFlight = this.loader.loadInFlight(id);
      if (inFlight === undefined) break;
      // The load may fail for another read's consistency level, and succeed for this one.
      const fetched = await (this.source.isPlain ? inFlight : inFlight.catch(() => undefined));
      // Only the first load has begun before this read, and so can miss a write that was invalidated before this read.
      if (shared === 0 && fetched?.hasLostLease) continue;
      if (fetched !== undefined && covers(fetched.atLeast, atLeast))
        return this.foundBy(fetched, 'shared', 'cache');
    }
    const fetched = await this.loader.fetch(id, atLeast);
    switch (fetched.how) {
      case 'loaded':
        return this.foundBy(fetched, missed, 'source');
      case 'unavailable':
        return this.foundBy(fetched, 'unavailable', 'source');
      case 'waited':
      case 'unknown':
        return this.foundBy(fetched, fetched.how, 'cache');
    }
  }

  private foundIn(entry: CacheEntry, value: Value | undefined, result: ReadResult): Found<Value> {
    this.count(result, 'cache');
    const ageMs = Math.max(0, this.parts.now() - entry.loadedAtMs);
    return { value, from: 'cache', ageMs, atMost: positionOf(entry.atMost) };
  }

  private foundBy(fetched: Fetched<Value>, result: ReadResult, from: Found<Value>['from']): Found<Value> {
    this.count(result, from);
    const ageMs = Math.max(0, this.parts.now() - fetched.loadedAtMs);
    return { value: fetched.value, from, ageMs, atMost: positionOf(fetched.atMost), origin: fetched.origin };
  }

  private count(result: ReadResult, from: Found<Value>['from']): void {
    this.parts.metrics?.cacheReads.inc({ cache: this.options.name, result });
    this.parts.metrics?.traffic.countCacheRead(from === 'cache');
  }
}

function keyOfDemand(atLeast: Position): PositionKey {
  return atLeast.lsn === 0n && atLeast.epoch === 0 ? startPositionKey : positionKeyOf(atLeast);
}

/** A shared absence would hide a new product from its first readers. */
function sharedOf<Value>(
  reading: EntryReading<Value> | undefined,
  held: Held | undefined,
): RecentRead<Value> | undefined {
  if (reading?.kind !== 'fresh' || reading.value === undefined) return undefined;
  if (reading.entry.payload.length > maxKeptPayloadLength) return undefined;
  return { entry: reading.entry, value: reading.value, generation: held?.generation };
}

function missedBy(kind: EntryReading<unknown>['kind']): ReadResult {
  return kind === 'behind' || kind === 'unreadable' ? kind : 'miss';
}
