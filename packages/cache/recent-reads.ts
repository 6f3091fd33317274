import { LRUCache } from 'lru-cache';
import type { Confirmation, EntryChanges } from './entry-changes.js';
import {
  covers,
  epochOf,
  type CacheEntry,
  type CacheGeneration,
  type Held,
  type PositionKey,
} from './entry.js';

const maxReads = 10_000;
/** With fewer reads, a confirmation costs more than the lookups that it saves. */
const minReadsPerConfirmation = 16;

export interface RecentRead<Value> {
  readonly entry: CacheEntry;
  readonly value: Value;
  readonly generation: CacheGeneration | undefined;
}

/** A lookup in Redis, from its start. A change of the entry removes it, so a late result is never served again. */
export interface LookUp<Value> {
  readonly beganAtMs: number;
  readonly subscription: number | undefined;
  readonly held: Promise<Held | undefined>;
  /** Undefined while the lookup is in flight. */
  read: RecentRead<Value> | undefined;
}

interface RecentReadsParts {
  /** Maximum time from the moment at which Redis was known to have a value to its last use; 0 for no use. */
  readonly keptMs: number;
  readonly lookUp: (id: string) => Promise<Held | undefined>;
  readonly changes: Pick<EntryChanges, 'subscription' | 'confirm'>;
  readonly epoch: () => number;
  readonly now: () => number;
}

/**
 * The lookups of this process, which later reads of the same key share. A fresh value is served for `keptMs` after its
 * lookup began. It is served again for `keptMs` after each confirmation that Redis has reported all changes.
 */
export class RecentReads<Value> {
  private readonly lookUps = new LRUCache<string, LookUp<Value>>({ max: maxReads });
  private confirmed: (Confirmation & { readonly atMs: number }) | undefined;
  private isConfirming = false;
  private readsSinceConfirmation = 0;

  constructor(private readonly parts: RecentReadsParts) {}

  /** @param staleMs time for which an expired value is still returned */
  find(id: string, atLeast: PositionKey, staleMs = 0): RecentRead<Value> | undefined {
    const lookUp = this.lookUps.get(id);
    const read = lookUp?.read;
    if (lookUp === undefined || read === undefined) return undefined;
    const { now, epoch, keptMs } = this.parts;
    const nowMs = now();
    this.confirmIfDue(nowMs);
    const uncheckedMs = nowMs - this.checkedAtMs(lookUp);
    const { entry } = read;
    if (uncheckedMs < 0 || uncheckedMs >= keptMs || nowMs >= entry.freshUntilMs + staleMs) return undefined;
    return covers(entry.atLeast, atLeast) && epochOf(entry.atLeast) >= epoch() ? read : undefined;
  }

  /** Begins a lookup, or joins a lookup in flight that is younger than `keptMs`. Pass its result to `end`. */
  lookUp(id: string): LookUp<Value> {
    const known = this.lookUps.peek(id);
    const { now, changes, keptMs } = this.parts;
    if (known !== undefined && known.read === undefined && now() - known.beganAtMs < keptMs) return known;
    const begun = {
      beganAtMs: now(),
      subscription: changes.subscription,
      held: this.parts.lookUp(id),
      read: undefined,
    };
    this.lookUps.set(id, begun);
    return begun;
  }

  /** @param read undefined if the lookup has found nothing that later reads may share */
  end(id: string, lookUp: LookUp<Value>, read: RecentRead<Value> | undefined): void {
    if (read !== undefined && this.parts.keptMs > 0) lookUp.read = read;
    else if (this.lookUps.peek(id) === lookUp) this.lookUps.delete(id);
  }

  hasExpired(id: string): boolean {
    return this.parts.now() >= (this.lookUps.peek(id)?.read?.entry.freshUntilMs ?? Infinity);
  }

  /** Call this for changes in Redis, and before a writer of this process gets its response. */
  forget(ids: readonly string[]): void {
    for (const id of ids) this.lookUps.delete(id);
  }

  /** The latest moment at which Redis is known to have had the value. */
  private checkedAtMs({ beganAtMs, subscription, read }: LookUp<Value>): number {
    const { confirmed } = this;
    if (confirmed === undefined || confirmed.subscription !== subscription) return beganAtMs;
    // A new generation invalidates all entries without changing them.
    const { incarnation, floor } = confirmed.generation;
    const isSameGeneration = read?.generation?.incarnation === incarnation && read.generation.floor === floor;
    return isSameGeneration ? Math.max(beganAtMs, confirmed.atMs) : beganAtMs;
  }

  /** Renews the confirmation at half of its life, so that no read has to wait for it. */
  private confirmIfDue(nowMs: number): void {
    this.readsSinceConfirmation += 1;
    if (this.isConfirming || this.readsSinceConfirmation < minReadsPerConfirmation) return;
    if (Math.abs(nowMs - (this.confirmed?.atMs ?? -Infinity)) < this.parts.keptMs / 2) return;
    this.isConfirming = true;
    this.readsSinceConfirmation = 0;
    void this.parts.changes.confirm().then((confirmation) => {
      this.confirmed = confirmation && { ...confirmation, atMs: nowMs };
      this.isConfirming = false;
    });
  }
}
