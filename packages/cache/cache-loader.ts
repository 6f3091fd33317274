import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  formatEntry,
  newEntry,
  covers,
  floorAt,
  startPositionKey,
  type CacheEntry,
  type EntryReader,
  type PositionKey,
  type CacheGeneration,
} from './entry.js';
import type { CacheOptions, CacheParts, CacheSource } from './cache-options.js';
import type { KnownIds } from './known-ids.js';
import type { Leased, SharedEntries } from './shared-entries.js';
import type { LocalFallback } from './local-fallback.js';
import { SourceLoads, type LoadedValue } from './source-loads.js';

/** Result of a load after a cache miss. */
export interface Fetched<Value> extends LoadedValue<Value> {
  readonly loadedAtMs: number;
  /** `waited`: another process has loaded the value. `unknown`: the filter excludes the id. */
  readonly how: 'loaded' | 'waited' | 'unknown' | 'unavailable';
  /** True if the key may have been invalidated during the load. */
  readonly hasLostLease?: boolean;
}

interface FetchRequest {
  readonly id: string;
  readonly atLeast: PositionKey;
  /** Background loads do not wait for other processes, and read from the primary. */
  readonly background: boolean;
}

/** Expired values are collected for this time, and then reloaded together. Their readers do not wait. */
const refreshAfterMs = 200;
/** The lease ends earlier with the load. It is renewed while other processes wait, so this limits their wait after a crash. */
const leaseMs = 3_000;
const renewLeaseMs = 1_000;
const usualLeaseWaitMs = 250;
const minPauseMs = 5;
const maxPauseMs = 40;
/** A reload serves many requests, and must not inherit the deadline or the session of the first. */
const outsideOfRequests = AsyncLocalStorage.snapshot();

/** Loads values from the database into the cache, one load at a time for each key. */
export class CacheLoader<Value> {
  private readonly inFlightLoads = new InFlightLoads<Fetched<Value> | undefined>();
  readonly loads: SourceLoads<Value>;
  private readonly expired = new Set<string>();
  private settling: Promise<CacheGeneration | undefined> | undefined;

  constructor(
    private readonly parts: Required<CacheParts>,
    private readonly options: CacheOptions<Value>,
    private readonly source: CacheSource<Value>,
    private readonly entries: SharedEntries,
    private readonly reader: EntryReader<Value>,
    private readonly fallback: LocalFallback,
    private readonly knownIds: KnownIds | undefined,
  ) {
    this.loads = new SourceLoads(parts, options, source);
  }

  /** The load in flight for this key. */
  loadInFlight(id: string): Promise<Fetched<Value> | undefined> | undefined {
    return this.parts.protections().singleFlight ? this.inFlightLoads.get(id) : undefined;
  }

  async fetch(id: string, atLeast: PositionKey): Promise<Fetched<Value>> {
    const work = (): Promise<Fetched<Value>> => this.attempt({ id, atLeast, background: false });
    if (!this.parts.protections().singleFlight) return work();
    const flight = work();
    void this.inFlightLoads.start(id, () => flight).catch(() => undefined);
    return flight;
  }

  /** Reloads an expired value soon, unless a load is in flight by then. */
  refresh(id: string): void {
    if (this.expired.size === 0)
      outsideOfRequests(() => setTimeout(() => this.refreshExpired(), refreshAfterMs).unref());
    this.expired.add(id);
  }

  /** Prevents later reads from using loads that began before a write. */
  forget(ids: readonly string[]): void {
    this.inFlightLoads.forget(ids);
  }

  private refreshExpired(): void {
    for (const id of this.expired) {
      if (this.inFlightLoads.get(id) !== undefined) continue;
      this.inFlightLoads
        .start(id, () => this.attemptInBackground(id))
        .catch((error: unknown) => {
          this.parts.logger.debug(
            { err: error, cache: this.options.name },
            'a value could not be fetched anew',
          );
        });
    }
    this.expired.clear();
  }

  private load({ id, atLeast }: FetchRequest, latest: boolean): Promise<LoadedValue<Value>> {
    return latest ? this.loads.latest(id) : this.loads.forCache(id, atLeast);
  }

  /** Asks for the lease until its holder has stored the value, or has failed, crashed or been overtaken by a write. */
  private async attempt(request: FetchRequest): Promise<Fetched<Value>> {
    const maxWaitMs = this.parts.protections().singleFlight
      ? (this.options.leaseWaitMs ?? usualLeaseWaitMs)
      : 0;
    let leased = await this.lease(request);
    for (let waitedMs = 0, pauseMs = minPauseMs; waitedMs < maxWaitMs; waitedMs += pauseMs) {
      if (leased?.verdict !== 'taken' || this.reader.read(leased, request.atLeast).kind === 'fresh') break;
      await sleep(pauseMs);
      pauseMs = Math.min(maxPauseMs, pauseMs * 2);
      leased = await this.lease(request);
      this.fallback.saw(leased?.generation);
    }
    return this.use(leased, request);
  }

  /** Undefined if another process loads the value. */
  private async attemptInBackground(id: string): Promise<Fetched<Value> | undefined> {
    const request = { id, atLeast: startPositionKey, background: true };
    const leased = await this.lease(request);
    return leased === undefined || leased.verdict === 'taken' ? undefined : this.use(leased, request);
  }

  private async lease({ id, atLeast }: FetchRequest): Promise<Leased | undefined> {
    const { filter, singleFlight, versions } = this.parts.protections();
    const known = filter ? this.knownIds : undefined;
    const leased = await this.entries.lease({
      id,
      leaseMs: singleFlight || versions ? leaseMs : 0,
      filter: known?.trusted(atLeast),
    });
    if (leased === undefined || known === undefined) return leased;
    const covered = leased.complete !== null && covers(known.positionKeyIn(leased.complete), atLeast);
    if (known.isDue(leased.complete, covered)) void known.build();
    return leased;
  }

  private async use(leased: Leased | undefined, request: FetchRequest): Promise<Fetched<Value>> {
    const { id, atLeast } = request;
    if (leased === undefined) return this.loadAlone(request, 'unavailable');
    if (leased.verdict === 'unknown') {
      const key = this.knownIds?.positionKeyIn(leased.complete) ?? startPositionKey;
      const loadedAtMs = this.parts.now();
      return { value: undefined, atLeast: key, atMost: key, loadedAtMs, how: 'unknown' };
    }
    // Another process may have stored the value between the lookup and the lease.
    const found = this.reader.read(leased, atLeast);
    if (found.kind === 'fresh') {
      if (leased.verdict === 'leased') void this.entries.release(id, leased.token);
      return { ...found.entry, value: found.value, how: 'waited' };
    }
    if (leased.verdict === 'taken') return this.loadAlone(request, 'loaded');
    return this.loadAndStore({ ...leased, generation: leased.generation ?? (await this.settle()) }, request);
  }

  private async loadAlone(request: FetchRequest, how: 'loaded' | 'unavailable'): Promise<Fetched<Value>> {
    const loadedAtMs = this.parts.now();
    const { moment } = this.fallback;
    const loaded = await this.load(request, request.background);
    const entry = this.entryOf(loaded, loadedAtMs);
    if (how === 'unavailable') this.fallback.remember(request.id, entry, moment);
    return { ...loaded, loadedAtMs, how };
  }

  private async loadAndStore(leased: Leased, request: FetchRequest): Promise<Fetched<Value>> {
    const { id } = request;
    const loadedAtMs = this.parts.now();
    const { moment } = this.fallback;
    this.fallback.saw(leased.generation);
    using _renewal = this.renewLease(id, leased.token);
    const { loaded, mayBeStored } = await this.loadToStore(leased, request).catch((error: unknown) => {
      void this.entries.release(id, leased.token);
      throw error;
    });
    if (!mayBeStored) {
      await this.entries.release(id, leased.token);
      return { ...loaded, loadedAtMs, how: 'loaded' };
    }
    const entry = this.entryOf(loaded, loadedAtMs);
    this.fallback.remember(id, entry, moment);
    const outcome = await this.put(leased, id, entry);
    if (outcome !== undefined) this.parts.metrics?.cacheStores.inc({ cache: this.options.name, outcome });
    return { ...loaded, loadedAtMs, how: 'loaded', hasLostLease: outcome === 'lease-lost' };
  }

  private renewLease(id: string, token: string): NodeJS.Timeout | undefined {
    let renewals = Math.floor((this.options.leaseWaitMs ?? usualLeaseWaitMs) / renewLeaseMs);
    if (renewals === 0) return undefined;
    return setInterval(
      () => renewals-- > 0 && void this.entries.release(id, token, leaseMs),
      renewLeaseMs,
    ).unref();
  }

  /**
   * A value from a lagging replica could not be stored, so this reads the primary after a write. Without a primary, the
   * reader gets what its consistency level allows.
   */
  private async loadToStore(
    leased: Leased,
    request: FetchRequest,
  ): Promise<{ loaded: LoadedValue<Value>; mayBeStored: boolean }> {
    if (request.background) return { loaded: await this.load(request, true), mayBeStored: true };
    const floors = this.floorsOf(leased);
    const isCurrent = ({ atLeast }: LoadedValue<Value>): boolean =>
      Object.values(floors).every((floor) => covers(atLeast, floor));
    const first = floors.key === startPositionKey ? await this.load(request, false) : undefined;
    if (first !== undefined && (isCurrent(first) || !this.parts.protections().versions))
      return { loaded: first, mayBeStored: true };
    try {
      return { loaded: await this.load(request, true), mayBeStored: true };
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'overloaded') throw error;
      const loaded = first ?? (await this.load(request, false));
      return { loaded, mayBeStored: isCurrent(loaded) };
    }
  }

  /** @returns the outcome; undefined if the entry is not to be stored */
  private async put(leased: Leased, id: string, entry: CacheEntry): Promise<string | undefined> {
    const { nullMarker, versions } = this.parts.protections();
    const { token } = leased;
    const kept = entry.kind === 'absent' ? 0 : Math.max(this.options.staleMs, this.options.maxStaleMs);
    const ttlMs = Math.ceil(entry.freshUntilMs - entry.loadedAtMs + kept);
    if (entry.kind === 'absent' && !nullMarker) return this.entries.release(id, token).then(() => undefined);
    if (versions) return (await this.entries.put({ id, token, entry, ttlMs })) ?? 'unavailable';
    await this.entries.putBlindly(id, formatEntry(entry), ttlMs);
    if (leased.verdict === 'leased') await this.entries.release(id, token);
    return 'stored';
  }

  private floorsOf({ text, generation }: Leased): { key: PositionKey; generation: PositionKey } {
    return { key: this.reader.floorOf(text), generation: generation?.floor ?? startPositionKey };
  }

  private entryOf(loaded: LoadedValue<Value>, loadedAtMs: number): CacheEntry {
    const { value, atLeast, atMost } = loaded;
    const { ttlMs, absentTtlMs } = this.options;
    const fresh = value === undefined ? absentTtlMs : ttlMs;
    const jitter = this.parts.protections().jitter;
    return newEntry({
      kind: value === undefined ? 'absent' : 'value',
      atLeast,
      atMost,
      loadedAtMs,
      freshUntilMs: loadedAtMs + (jitter ? spread(fresh, this.parts.random()) : fresh),
      payload: value === undefined ? '' : JSON.stringify(value),
    });
  }

  /** Creates the generation of an empty Redis: later loads show every write before now. */
  settle(): Promise<CacheGeneration | undefined> {
    this.settling ??= this.source
      .position()
      .then((position) => this.entries.settle(floorAt(position), false))
      // Without a primary, no value can be stored, and every read loads.
      .catch(() => undefined)
      .finally(() => (this.settling = undefined));
    return this.settling;
  }
}

/** Loads in flight in this process, by key. A read joins the load in flight instead of starting another. */
export class InFlightLoads<Result> {
  private readonly inFlight = new Map<string, Promise<Result>>();

  get(key: string): Promise<Result> | undefined {
    return this.inFlight.get(key);
  }

  start(key: string, load: () => Promise<Result>): Promise<Result> {
    const flight = load().finally(() => {
      if (this.inFlight.get(key) === flight) this.inFlight.delete(key);
    });
    this.inFlight.set(key, flight);
    return flight;
  }

  /** Later reads do not join loads that began before a write. */
  forget(keys: readonly string[]): void {
    for (const key of keys) this.inFlight.delete(key);
  }
}

/**
 * Part of a TTL by which it varies. Values stored at the same time then expire over 0.8 TTL. They are
 * reloaded at 1.25 times the rate of evenly distributed keys; ±10 % would cause five times that rate.
 */
export const jitterPart = 0.4;

/** @param random at least 0 and below 1 */
export function spread(ttlMs: number, random: number): number {
  return Math.round(ttlMs * (1 - jitterPart + 2 * jitterPart * random));
}
