import { randomBytes } from 'node:crypto';
import type { CacheOptions, CacheParts, CacheProtections, CacheSource, Position } from './cache-options.js';

/**
 * A position as text of fixed width, which Redis can compare: 8 hexadecimal digits of the epoch, 16 of the
 * LSN. Numbers in Lua cannot hold an LSN.
 */
export type PositionKey = string;

const epochDigits = 8;
const lsnDigits = 16;
export const positionKeyLength = epochDigits + lsnDigits;

/** Every position covers this one. */
export const startPositionKey: PositionKey = '0'.repeat(positionKeyLength);

export function positionKeyOf({ epoch, lsn }: Position): PositionKey {
  return epoch.toString(16).padStart(epochDigits, '0') + lsn.toString(16).padStart(lsnDigits, '0');
}

export function positionOf(key: PositionKey): Position {
  return {
    epoch: Number.parseInt(key.slice(0, epochDigits), 16),
    lsn: BigInt(`0x${key.slice(epochDigits)}`),
  };
}

/**
 * The floor after a write that was acknowledged before the primary reported this position. The floor is one
 * byte lower, as is the position of a load from the primary. A commit is in the log shortly before it is
 * visible (with a synchronous replica, long before). So a read at a position may not show the commit at that
 * position.
 */
export function floorAt({ epoch, lsn }: Position): PositionKey {
  return positionKeyOf({ epoch, lsn: lsn > 0n ? lsn - 1n : lsn });
}

/**
 * Whether a value read at `key` is certain to show `other`. A later epoch alone does not suffice: its log
 * continues the LSNs of the epoch before, and one of its servers may lag.
 */
export function covers(key: PositionKey, other: PositionKey): boolean {
  return (
    key.slice(0, epochDigits) >= other.slice(0, epochDigits) &&
    key.slice(epochDigits) >= other.slice(epochDigits)
  );
}

/**
 * State of a whole cache in one Redis. The first process that finds it missing creates a new one. So it shows
 * that Redis has lost its data, including invalidations.
 */
export interface CacheGeneration {
  /** Random. It changes after Redis has lost its data. */
  readonly incarnation: string;
  /** Values below this position may miss a write that this Redis does not know. */
  readonly floor: PositionKey;
}

const incarnationDigits = 16;
const pattern = new RegExp(`^[0-9a-f]{${incarnationDigits + positionKeyLength}}$`);

export function newIncarnation(): string {
  return randomBytes(incarnationDigits / 2).toString('hex');
}

/** Undefined if the text is missing or invalid. */
export function parseGeneration(text: string | null | undefined): CacheGeneration | undefined {
  if (text === null || text === undefined || !pattern.test(text)) return undefined;
  return { incarnation: text.slice(0, incarnationDigits), floor: text.slice(incarnationDigits) };
}

/** Cached state of a key: a value, its absence, or (after a write) an outdated value. */
export interface CacheEntry {
  readonly kind: EntryKind;
  /** Only values read at or after this position may be stored. */
  readonly floor: PositionKey;
  /** The value shows every write up to this position. */
  readonly atLeast: PositionKey;
  /** The value shows no write after this position. */
  readonly atMost: PositionKey;
  /** Start of the load, by the clock of the process that loaded. */
  readonly loadedAtMs: number;
  readonly freshUntilMs: number;
  /** JSON; empty without a value. */
  readonly payload: string;
}

/** A process keeps thousands of entries in its memory, but none with a longer payload. */
export const maxKeptPayloadLength = 16_384;

/** `outdated` keeps a value that may be served during an overload. */
export type EntryKind = 'value' | 'absent' | 'outdated' | 'floor';

/** First character of an entry. The scripts use it too. */
const letters: Readonly<Record<EntryKind, string>> = { value: 'V', absent: 'N', outdated: 'o', floor: '-' };
const kinds = new Map(Object.entries(letters).map(([kind, letter]) => [letter, kind as EntryKind]));

const timeDigits = 12;
const headerLength = 1 + 3 * positionKeyLength + 2 * timeDigits;
const header = new RegExp(`^[${[...kinds.keys()].join('')}][0-9a-f]{${headerLength - 1}}`);

/** Everything after the floor, which Redis maintains. */
export function formatContent({ atLeast, atMost, loadedAtMs, freshUntilMs, payload }: CacheEntry): string {
  return atLeast + atMost + formatTime(loadedAtMs) + formatTime(freshUntilMs) + payload;
}

export function letterOf(kind: EntryKind): string {
  return letters[kind];
}

export function formatEntry(entry: CacheEntry): string {
  return letters[entry.kind] + entry.floor + formatContent(entry);
}

/** Undefined for invalid text, and for entries of another version. */
export function parseEntry(text: string): CacheEntry | undefined {
  if (!header.test(text)) return undefined;
  const kind = kinds.get(text.charAt(0));
  if (kind === undefined) return undefined;
  const mark = (index: number): PositionKey =>
    text.slice(1 + index * positionKeyLength, 1 + (index + 1) * positionKeyLength);
  const times = 1 + 3 * positionKeyLength;
  return {
    kind,
    floor: mark(0),
    atLeast: mark(1),
    atMost: mark(2),
    loadedAtMs: Number.parseInt(text.slice(times, times + timeDigits), 16),
    freshUntilMs: Number.parseInt(text.slice(times + timeDigits, headerLength), 16),
    payload: text.slice(headerLength),
  };
}

/** A loaded value. Redis adds the floor. */
export function newEntry(content: Omit<CacheEntry, 'floor'>): CacheEntry {
  return { ...content, floor: startPositionKey };
}

export function formatTime(timeMs: number): string {
  return timeMs.toString(16).padStart(timeDigits, '0');
}

/** Conditions of a read for a cached entry. */
export interface EntryRequirement {
  readonly atLeast: PositionKey;
  /** Epoch of the database. A failover may have lost data seen in an older one. */
  readonly epoch: number;
  readonly generation: CacheGeneration | undefined;
  readonly nowMs: number;
  /** Time for which an expired value is served while a new one is loaded. */
  readonly staleMs: number;
  readonly protections: CacheProtections;
}

/** `behind`: valid, but older than the session requires. */
export type Judgement =
  | { readonly kind: 'fresh' | 'stale'; readonly entry: CacheEntry }
  | { readonly kind: 'miss' | 'behind'; readonly entry: CacheEntry | undefined }
  | { readonly kind: 'unreadable' };

/** @param text the content of the key in Redis */
export function judgeEntry(text: string | null, requirement: EntryRequirement): Judgement {
  if (text === null) return { kind: 'miss', entry: undefined };
  const entry = parseEntry(text);
  if (entry === undefined) return { kind: 'unreadable' };
  if (entry.kind === 'outdated' || entry.kind === 'floor') return { kind: 'miss', entry };
  const { protections, nowMs } = requirement;
  if (entry.kind === 'absent' && !protections.nullMarker) return { kind: 'miss', entry };
  if (protections.versions && !isCurrent(entry, requirement)) return { kind: 'miss', entry };
  if (!covers(entry.atLeast, requirement.atLeast)) return { kind: 'behind', entry };
  if (nowMs < entry.freshUntilMs) return { kind: 'fresh', entry };
  // Absence is cached for a short time only. A stale entry would hide a new value.
  const mayBeStale = protections.staleWhileRevalidate && entry.kind === 'value';
  if (mayBeStale && nowMs < entry.freshUntilMs + requirement.staleMs) return { kind: 'stale', entry };
  return { kind: 'miss', entry };
}

/** The entry must be from the current epoch, and newer than the latest loss of data in Redis. */
function isCurrent(entry: CacheEntry, { generation, epoch }: EntryRequirement): boolean {
  if (generation === undefined || !covers(entry.atLeast, generation.floor)) return false;
  return epochOf(entry.atLeast) >= epoch;
}

export function epochOf(mark: PositionKey): number {
  return Number.parseInt(mark.slice(0, epochDigits), 16);
}

/** Raw content of a key in Redis. */
export interface Held {
  readonly text: string | null;
  readonly generation: CacheGeneration | undefined;
}

export type EntryReading<Value> =
  | { readonly kind: 'fresh' | 'stale'; readonly entry: CacheEntry; readonly value: Value | undefined }
  | { readonly kind: 'miss' | 'behind' | 'unreadable' };

/** Validates the content of Redis, which other clients can change. */
export class EntryReader<Value> {
  constructor(
    private readonly parts: Required<CacheParts>,
    private readonly options: CacheOptions<Value>,
    private readonly source: Pick<CacheSource<Value>, 'epoch'>,
  ) {}

  read({ text, generation }: Held, atLeast: PositionKey): EntryReading<Value> {
    const judged = judgeEntry(text, {
      atLeast,
      generation,
      epoch: this.source.epoch(),
      nowMs: this.parts.now(),
      staleMs: this.options.staleMs,
      protections: this.parts.protections(),
    });
    if (judged.kind !== 'fresh' && judged.kind !== 'stale') return { kind: judged.kind };
    const { kind, entry } = judged;
    if (entry.kind === 'absent') return { kind, entry, value: undefined };
    const value = this.valueOf(entry);
    return value === undefined ? { kind: 'unreadable' } : { kind, entry, value };
  }

  /** Undefined if the value does not match the schema. */
  valueOf(entry: CacheEntry): Value | undefined {
    try {
      const value = JSON.parse(entry.payload) as Value;
      return this.options.schema === undefined ? value : this.options.schema.safeParse(value).data;
    } catch {
      return undefined;
    }
  }

  floorOf(text: string | null): PositionKey {
    return (text === null ? undefined : parseEntry(text)?.floor) ?? startPositionKey;
  }
}
