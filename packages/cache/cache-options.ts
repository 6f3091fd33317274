import type { CacheStore } from './cache-store.js';
import type { CacheLogger, CacheMetrics } from './observers.js';
import type { RedisConfig } from './redis-client.js';

/** A position in the log of a database. Each failover begins a new epoch. */
export interface Position {
  readonly epoch: number;
  readonly lsn: bigint;
}

/** The only position of a source without a log. */
export const startPosition: Position = { epoch: 0, lsn: 0n };

/** docs/how-it-works/cache.md explains each protection. */
export const allProtections = {
  nullMarker: true,
  filter: true,
  singleFlight: true,
  staleWhileRevalidate: true,
  jitter: true,
  boundedLoads: true,
  versions: true,
  localCopies: true,
};

export type CacheProtections = Readonly<typeof allProtections>;

export interface CacheOptions<Value> {
  /** Prefix of the keys, and the cache's name in the metrics. */
  readonly name: string;
  /** Identifies the source's database. It is a part of the keys, because the values and positions of databases differ. */
  readonly cluster?: string | undefined;
  /** A schema of zod, for example. A cached value that does not match is deleted, never served. */
  readonly schema?: { safeParse(value: unknown): { readonly data?: Value | undefined } } | undefined;
  /** Average time for which a value is fresh. */
  readonly ttlMs: number;
  /** Average time for which the absence of a value is cached. */
  readonly absentTtlMs: number;
  /** Time for which an expired value is served while a new one is loaded. */
  readonly staleMs: number;
  /** Time for which a process may still use a value that has changed in Redis. Default: 0. */
  readonly sharedForMs?: number;
  /** Maximum age of a value that is served during an overload. */
  readonly maxStaleMs: number;
  /** Longer than any load, and than the lag of any readable replica. */
  readonly floorTtlMs: number;
  /** Time for which a read waits for the load of another process, before it loads by itself. Default: 250. */
  readonly leaseWaitMs?: number;
  /** Concurrent calls of the source in one process. Default: 8. */
  readonly maxConcurrentLoads?: number;
}

/** Loaded values with the bounds of their position. */
export interface Loaded<Value> {
  /** By id. An id without a value is missing. */
  readonly values: ReadonlyMap<string, Value>;
  /** The values show every write up to this position. */
  readonly atLeast: Position;
  /** The values show no write after this position. */
  readonly atMost: Position;
  /** The server that has answered the query, and its lag. */
  readonly origin?: { readonly server: string; readonly lagMs: number } | undefined;
}

/** All existing ids at a position of the primary. */
export interface AllIds {
  readonly ids: readonly string[];
  readonly atLeast: Position;
}

/** The database behind a cache. */
export interface CacheSource<Value> {
  /** Reads with the consistency level of the request. */
  load(ids: readonly string[]): Promise<Loaded<Value>>;
  /** Reads from the primary, outside of a request. */
  loadLatest(ids: readonly string[]): Promise<Loaded<Value>>;
  /** All existing ids, from the primary. Without this method, random ids are not filtered. */
  allIds?(): Promise<AllIds>;
  /** Position of the primary, read after the call. */
  position(): Promise<Position>;
  /** Last known epoch of the cluster; 0 for a single server. */
  epoch(): number;
  /** Differs between databases, and after a restore. Without this method, all caches of one name share their entries. */
  identity?(): Promise<string>;
  /**
   * True for a function without positions or consistency levels. It gets one id at a time, and concurrent reads share its
   * error. An invalidation waits for `sharedForMs`, because no position lets a reader demand the write.
   */
  readonly isPlain?: boolean;
}

/** Dependencies of a cache. Tests replace `now` and `random`. */
export interface CacheParts {
  readonly store: CacheStore;
  readonly metrics: CacheMetrics | undefined;
  readonly logger: CacheLogger;
  /** Called for each read, so that the protections can change at run time. */
  readonly protections: () => CacheProtections;
  /** Returns the error for a read that finds too many loads waiting. Its `code` is `overloaded`. */
  readonly overloaded?: () => Error;
  readonly now?: () => number;
  /** At least 0 and below 1. */
  readonly random?: () => number;
}

/** A cache in front of a database with positions, and the parts that an application can plug in. */
export interface SourceOptions
  extends
    CacheOptions<unknown>,
    Partial<Pick<CacheParts, 'metrics' | 'logger' | 'protections' | 'overloaded'>> {
  readonly redis: RedisConfig;
  readonly source: CacheSource<unknown>;
}

/** Conditions of a read. */
export interface CacheRequirement {
  /** Whether a cached value is allowed. */
  readonly allowed: boolean;
  readonly atLeast: Position;
}

export interface Found<Value> extends Pick<Loaded<Value>, 'atMost' | 'origin'> {
  readonly value: Value | undefined;
  /** `source` if this read has queried the database. */
  readonly from: 'cache' | 'source';
  /** Time since the start of the load. */
  readonly ageMs: number;
}
