import type { Position } from './cache-options.js';
import type { CacheStore } from './cache-store.js';
import { floorAt } from './entry.js';
import type { SharedEntries } from './shared-entries.js';

/** Maximum number of keys kept while Redis is unavailable. Beyond it, the whole cache is invalidated. */
const maxKept = 10_000;
const retryMs = 500;
const maxCatchUps = 10;

export type InvalidationOutcome = 'done' | 'kept' | 'everything';

/**
 * Sends committed writes to Redis, with the position at which they are visible. Without Redis or the primary,
 * invalidations are kept. They are sent before this process reads from Redis again.
 */
export class Invalidations {
  private kept = new Set<string>();
  private everything = false;
  private running: Promise<boolean> | undefined;
  private retry: NodeJS.Timeout | undefined;

  constructor(
    private readonly entries: SharedEntries,
    private readonly store: CacheStore,
    /** Position of the primary, read after the call. */
    private readonly position: () => Promise<Position>,
    private readonly count: (outcome: InvalidationOutcome, ids: number) => void,
  ) {
    store.onReturn(() => this.catchUp());
  }

  /** Resolves when the invalidation is in Redis, or is kept for later. */
  async add(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.kept.add(id);
    if (this.kept.size > maxKept) {
      this.everything = true;
      this.kept.clear();
    }
    // An invalidation in flight may have read its position before this write.
    await this.running;
    await (this.running ??= this.sendInvalidations(false).finally(() => (this.running = undefined)));
  }

  close(): void {
    clearTimeout(this.retry);
  }

  private async catchUp(): Promise<void> {
    await this.running;
    // Other processes may not have sent their refused invalidations again yet, and it is unknown which ones a failover lost.
    this.everything ||= this.store.missesInvalidations;
    // Writes continue during each round, and their invalidations are kept too.
    for (let round = 0; round < maxCatchUps; round += 1) if (!(await this.sendInvalidations(true))) return;
  }

  /** True if there were invalidations, and Redis has received them. */
  private async sendInvalidations(returning: boolean): Promise<boolean> {
    if (this.kept.size === 0 && !this.everything) return false;
    const ids = [...this.kept];
    const { everything } = this;
    this.kept.clear();
    this.everything = false;
    const told = await this.trySendInvalidations(ids, everything, returning);
    if (told && everything) this.count('everything', 1);
    else this.count(told ? 'done' : 'kept', ids.length);
    if (told) return true;
    this.everything ||= everything;
    for (const id of ids) this.kept.add(id);
    this.sendLater();
    return false;
  }

  private async trySendInvalidations(
    ids: readonly string[],
    everything: boolean,
    returning: boolean,
  ): Promise<boolean> {
    if (!returning && !this.store.up) return false;
    try {
      const floor = floorAt(await this.position());
      if (everything && !(await this.entries.invalidateAll(floor))) return false;
      return await this.entries.invalidate(ids, floor, returning);
    } catch {
      // Without a primary there is no floor. The cached values can still be deleted.
      if (everything) await this.entries.dropGeneration();
      if (!returning && ids.length > 0) await this.entries.dropBlindly(ids);
      return false;
    }
  }

  /** Covers a missing primary, and writes that are committed while Redis returns. */
  private sendLater(): void {
    if (this.retry !== undefined) return;
    this.retry = setTimeout(() => {
      this.retry = undefined;
      if (this.store.up) void this.add([]);
      else this.sendLater();
    }, retryMs);
    this.retry.unref();
  }
}
