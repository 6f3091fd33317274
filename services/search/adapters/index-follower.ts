import { setTimeout as delay } from 'node:timers/promises';
import type { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Problem } from '#contract/errors/problem.js';
import { currentScope, outsideOfRequests } from '#service-kit/logging/correlation.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import type { Members } from '#database/postgres/members.js';
import { isAtLeast, later, startPosition, type Position } from '#database/postgres/position.js';
import { SharedQuery } from '#database/postgres/shared-query.js';
import { waitForStart } from '#database/postgres/wait-for-start.js';
import { ProductIndex } from '../domain/product-index.js';
import type { FollowingIndex } from '../domain/search-products.js';
import { Watermark } from '../domain/watermark.js';
import { addedProducts, productsIn, seenIn } from './added-products.js';

interface FollowerParts {
  readonly reader: ConsistentReader;
  readonly members: Members;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** Interval of reads, and so the maximum delay for eventual reads while the primary is up. */
const pollMs = 200;
/** Interval without requests. The first request after it reads at once. */
const idlePollMs = 2_000;
/** Time that a request waits for the index. */
const maxCatchUpMs = 1_000;

/**
 * An in-memory index of all products of the primary. It reads new products at intervals, and at once for a
 * request that requires a later state. Concurrent requests share one read. In each new epoch it is rebuilt,
 * since the latest products of the old primary may be lost.
 */
export class IndexFollower implements FollowingIndex {
  private index = new ProductIndex();
  /** Undefined before the first read. */
  private watermark: Watermark | undefined;
  /** The index shows all products added up to this position. */
  private position = startPosition;
  /** The index shows no products added after this position. */
  private newest = startPosition;
  /** Start of the latest read, by the monotonic clock. */
  private asOfMs = -Infinity;
  private readonly shared = new SharedQuery(() => this.readPrimary());
  private readonly closing = new AbortController();
  /** Error of the latest read, if any. */
  private failure: string | undefined;
  /** Whether a request has come since the latest read. */
  private isUsed = false;
  /**
   * True if the index contains products that the database lacks. The next read of the primary then rebuilds the index.
   */
  private isOutdated = false;
  /** Ends the pause between two reads. Undefined except during a long one. */
  private wake: (() => void) | undefined;

  constructor(private readonly parts: FollowerParts) {}

  /**
   * Starts the reads. Resolves when the index is usable: another service creates the table, and may be
   * starting too.
   *
   * @throws Error with the last cause
   */
  async start(): Promise<void> {
    void this.follow();
    const missing = (): string | undefined =>
      this.isLoaded ? undefined : (this.failure ?? 'the index has no products yet');
    await waitForStart(missing, this.parts.logger);
  }

  close(): void {
    this.closing.abort();
    this.wake?.();
  }

  async forRequest(): Promise<ProductIndex> {
    this.isUsed = true;
    if (this.wake !== undefined) {
      this.wake();
      await inTime(this.shared.ask()).catch(() => undefined);
    }
    if (!this.suffices()) await this.catchUp();
    // Later reads of the session may go to another instance.
    this.parts.reader.hasShown(this.newest);
    return this.index;
  }

  rebuild(): void {
    this.isOutdated = true;
  }

  private get isLoaded(): boolean {
    return this.watermark !== undefined;
  }

  /** Whether the index satisfies the level of the request and its session. */
  private suffices(): boolean {
    if (!this.isLoaded) return false;
    if (currentScope()?.requestReads?.requirement.level === 'eventual') return true;
    const { reader } = this.parts;
    // With a single server, every read is current, and sessions have no positions.
    if (!reader.replicated) return false;
    const { allowed, atLeast, withinMs = Infinity } = reader.cacheRequirement();
    const isRecent = withinMs === Infinity || performance.now() - this.asOfMs < withinMs;
    return allowed && isRecent && isAtLeast(this.position, atLeast);
  }

  private async catchUp(): Promise<void> {
    const { searchCatchUps } = this.parts.metrics;
    try {
      await inTime(this.shared.ask());
      searchCatchUps.inc({ from: 'primary' });
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      await this.catchUpAtReplica(error);
      searchCatchUps.inc({ from: 'replica' });
    }
  }

  /**
   * Without a primary, a replica may still prove that the index is current enough. The request's level
   * decides whether that suffices.
   */
  private async catchUpAtReplica(refusal: Problem): Promise<void> {
    const { reader, members } = this.parts;
    if (!reader.replicated || !reader.cacheRequirement().allowed) throw refusal;
    const watermark = this.watermarkOf(members.epoch);
    const { rows, atLeast, atMost } = await inTime(reader.runPositioned(addedProducts, [watermark.since]));
    if (members.epoch !== watermark.epoch) throw refusal;
    this.watermark ??= watermark;
    this.takeOver(this.index, productsIn(rows), { atLeast: later(this.position, atLeast), atMost });
  }

  private async follow(): Promise<void> {
    const { logger } = this.parts;
    const { signal } = this.closing;
    while (!signal.aborted) {
      try {
        await this.shared.ask();
        if (this.failure !== undefined)
          logger.info({ products: this.index.size }, 'the index follows the database again');
        this.failure = undefined;
      } catch (error) {
        if (this.failure === undefined && !signal.aborted)
          logger.warn({ err: error }, 'the index cannot read the database, and is not updated');
        this.failure = error instanceof Error ? error.message : String(error);
        if (!this.isLoaded) await this.beginAtReplica().catch(() => undefined);
      }
      await this.pause(signal);
    }
  }

  private async pause(signal: AbortSignal): Promise<void> {
    if (this.isUsed || this.failure !== undefined) {
      this.isUsed = false;
      await delay(pollMs, undefined, { signal, ref: false }).catch(() => undefined);
      return;
    }
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, idlePollMs).unref();
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
    this.wake = undefined;
  }

  /** Builds a first index without a primary. As soon as there is one, it is rebuilt. */
  private async beginAtReplica(): Promise<void> {
    const { members } = this.parts;
    const { epoch } = members;
    const [replica] = members.replicas();
    if (replica === undefined) return;
    const watermark = new Watermark(epoch);
    const { rows, before, after } = await replica.runPositioned(addedProducts, [watermark.since]);
    if (members.epoch !== epoch || this.isLoaded) return;
    this.watermark = watermark;
    this.takeOver(this.index, productsIn(rows), { atLeast: before, atMost: after });
  }

  private async readPrimary(): Promise<void> {
    const { reader, members, metrics, logger } = this.parts;
    const { epoch } = members;
    const watermark = this.isOutdated ? new Watermark(epoch) : this.watermarkOf(epoch);
    const isAnew = watermark !== this.watermark;
    const asOfMs = performance.now();
    const { rows, ...bounds } = await outsideOfRequests(() =>
      reader.runPositioned(addedProducts, [watermark.since]),
    );
    // A new primary knows nothing about the old one's transactions.
    if (members.epoch !== epoch) return this.readPrimary();
    const seen = seenIn(rows);
    if (seen === undefined) throw new Problem('no-primary');
    watermark.pass(seen);
    this.watermark = watermark;
    this.asOfMs = asOfMs;
    if (isAnew) this.isOutdated = false;
    this.takeOver(isAnew ? new ProductIndex() : this.index, productsIn(rows), bounds);
    metrics.searchIndexReadAt.setToCurrentTime();
    if (isAnew) logger.info({ products: this.index.size, epoch }, 'the index was built from the products');
  }

  /** A watermark that is valid in this epoch. */
  private watermarkOf(epoch: number): Watermark {
    return this.watermark?.epoch === epoch ? this.watermark : new Watermark(epoch);
  }

  private takeOver(
    index: ProductIndex,
    products: Parameters<ProductIndex['add']>[0],
    { atLeast, atMost }: { readonly atLeast: Position; readonly atMost: Position },
  ): void {
    const before = index.size;
    index.add(products);
    if (index !== this.index || index.size > before) this.newest = later(this.newest, atMost);
    this.index = index;
    this.position = atLeast;
    const { searchIndexProducts, searchIndexPosition } = this.parts.metrics;
    searchIndexProducts.set(index.size);
    searchIndexPosition.set({ epoch: String(atLeast.epoch) }, Number(atLeast.lsn));
  }
}

/** @throws Problem `upstream-unavailable` if `work` takes longer than a request waits */
async function inTime<T>(work: Promise<T>): Promise<T> {
  const late = new AbortController();
  const limit = delay(maxCatchUpMs, undefined, { signal: late.signal }).then(() => {
    throw new Problem(
      'upstream-unavailable',
      'The index of products did not reach the requested position in time',
    );
  });
  limit.catch(() => undefined);
  work.catch(() => undefined);
  try {
    return await Promise.race([work, limit]);
  } finally {
    late.abort();
  }
}
