import { LRUCache } from 'lru-cache';
import {
  covers,
  epochOf,
  maxKeptPayloadLength,
  startPositionKey,
  type CacheEntry,
  type PositionKey,
  type CacheGeneration,
  type Held,
} from './entry.js';
import type { CacheOptions, CacheParts } from './cache-options.js';

const maxCopies = 10_000;

/** Maximum lifetime of a copy while Redis is unavailable, as a multiple of the TTL. The average is 1.5. */
const maxTtls = 2;

/**
 * Replaces Redis while it is unavailable, and after it has lost its data, until the copies of this process
 * expire. So neither event sends all keys to the database at once. Copies live longer than entries in Redis,
 * since each process has to load its own.
 */
export class LocalFallback {
  /** The most recently stored keys. Without them, every read would query the database while Redis is unavailable. */
  private readonly copies = new LRUCache<string, LocalCopy>({ max: maxCopies });
  private writes = 0;
  /** Of the last known Redis. */
  private incarnation: string | undefined;

  constructor(
    private readonly parts: Required<CacheParts>,
    private readonly options: Pick<CacheOptions<unknown>, 'ttlMs' | 'absentTtlMs'>,
    private readonly epoch: () => number,
  ) {}

  /** Number of writes so far. A value read before a write is not stored after it. */
  get moment(): number {
    return this.writes;
  }

  /** @param generation of the current Redis; undefined if there is none */
  saw(generation: CacheGeneration | undefined): void {
    this.incarnation = generation?.incarnation ?? this.incarnation;
  }

  /** @param moment value of `moment` before the read */
  remember(id: string, entry: CacheEntry, moment: number): void {
    if (moment !== this.writes) return;
    if (entry.payload.length > maxKeptPayloadLength) return void this.copies.delete(id);
    const known = this.copies.peek(id);
    if (known?.entry.loadedAtMs === entry.loadedAtMs && known.incarnation === this.incarnation) return;
    const lifeMs = entry.kind === 'absent' ? this.options.absentTtlMs : this.options.ttlMs;
    const untilMs = entry.loadedAtMs + lifeMs * (1 + (maxTtls - 1) * this.parts.random());
    this.copies.set(id, { entry, incarnation: this.incarnation, untilMs });
  }

  /** @param held content of Redis; undefined while it is unavailable */
  find(id: string, atLeast: PositionKey, held: Held | undefined, floor: PositionKey): CacheEntry | undefined {
    const { localCopies } = this.parts.protections();
    const copy = localCopies ? this.copies.peek(id) : undefined;
    if (copy === undefined || this.parts.now() >= copy.untilMs) return undefined;
    // Redis still has its data, and is more current: a missing key has expired, or was evicted or written.
    // The same may hold for a Redis that is new to this process.
    const { incarnation } = copy;
    const generation = held?.generation;
    if (generation !== undefined && (incarnation === undefined || incarnation === generation.incarnation))
      return undefined;
    // Without positions, no floor shows whether the copy is older than what Redis has received since its loss.
    if (floor === startPositionKey && typeof held?.text === 'string') return undefined;
    const { entry } = copy;
    const current = epochOf(entry.atLeast) >= this.epoch();
    return current && covers(entry.atLeast, atLeast) && covers(entry.atLeast, floor) ? entry : undefined;
  }

  /** The last known entry, at any age. */
  last(id: string): CacheEntry | undefined {
    return this.copies.peek(id)?.entry;
  }

  forget(ids: readonly string[]): void {
    this.writes += 1;
    for (const id of ids) this.copies.delete(id);
  }
}

/** Last known entry of a key in this process. */
interface LocalCopy {
  readonly entry: CacheEntry;
  /** Generation of the last known Redis when the value was read; undefined before the first connection. */
  readonly incarnation: string | undefined;
  /** End of its use as a replacement for Redis. */
  readonly untilMs: number;
}
