import { setTimeout as delay } from 'node:timers/promises';
import { LRUCache } from 'lru-cache';
import { describeError } from '#client/front-door-client.js';
import { Failure } from '#client/failure.js';
import type { RecordedOrder } from '#contract/console/theatre.js';
import type { FailingBranch } from '#contract/control/failing-branches.js';
import { distinctEvents } from '#protocols/trace/causal-order.js';
import type { TransactionRecord } from '#protocols/trace/effects.js';
import { ConsoleProblem } from '../http/console-problem.js';
import type { RunningShop } from '../shop/running-shop.js';

/** Pages poll an open order four times a second. The shop gets that many requests, whatever the number of pages. */
const sharedForMs = 200;
const maxCopies = 100;
/** Longer than the control plane waits for a paused process. */
const maxRecordWaitMs = 2_500;

type Events = Omit<RecordedOrder, 'placed'>;

interface Read {
  readonly atMs: number;
  readonly result: Promise<Events>;
}

/**
 * Events of orders, from the shop. The shop keeps only the latest ones, and loses them when another stage replaces
 * it. The console has copies of those that a page has shown.
 */
export class OrderEvents {
  private readonly reads = new Map<string, Read>();
  private readonly copies = new LRUCache<string, Events>({ max: maxCopies });

  constructor(
    private readonly shop: Pick<RunningShop, 'control'>,
    private readonly nowMs: () => number = Date.now,
  ) {}

  /** @throws ConsoleProblem */
  async read(gid: string): Promise<Events> {
    const known = this.reads.get(gid);
    if (known !== undefined && this.nowMs() - known.atMs < sharedForMs) return known.result;
    const result = this.readFromShop(gid);
    this.reads.set(gid, { atMs: this.nowMs(), result });
    try {
      return await result;
    } finally {
      this.forgetOldReads();
    }
  }

  /** Returns what is known of an order, which may be nothing. A shop that hangs must not keep an old state on a page. */
  async readRecord(gid: string): Promise<TransactionRecord> {
    const late = delay(maxRecordWaitMs, undefined, { ref: false });
    const record = await Promise.race([this.read(gid).catch(() => undefined), late]);
    return record ?? this.copies.get(gid) ?? { events: [] };
  }

  /** Returns the errors of the handlers that fail in an order. @throws ConsoleProblem */
  async readErrors(gid: string): Promise<FailingBranch[]> {
    try {
      return await this.shop.control.failingBranches(gid);
    } catch (error) {
      throw new ConsoleProblem('shop-unavailable', describeError(error));
    }
  }

  private async readFromShop(gid: string): Promise<Events> {
    try {
      const { protocol, outcome, events, missing } = await this.shop.control.transaction(gid);
      // The log of the coordinator remains when the shop restarts, and the events do not.
      if (events.length === 0) throw new ConsoleProblem('unknown-order');
      const order: Events = {
        gid,
        ...(protocol !== undefined && { protocol }),
        ...(outcome !== undefined && { outcome }),
        events,
        missing,
        isCopy: false,
      };
      return this.keep(order);
    } catch (error) {
      const copy = this.copies.get(gid);
      if (copy !== undefined) return copy;
      if (error instanceof ConsoleProblem) throw error;
      if (error instanceof Failure && error.code === 'unknown-transaction')
        throw new ConsoleProblem('unknown-order');
      throw new ConsoleProblem('shop-unavailable', describeError(error));
    }
  }

  /** An instance that stops takes its events with it, unless the control plane had them before. */
  private keep(order: Events): Events {
    const copy = this.copies.get(order.gid);
    // The control plane moves the time of a restart when it learns more.
    const known = copy?.events.filter(({ what }) => what.kind !== 'restarted') ?? [];
    const events = distinctEvents([...known, ...order.events]);
    this.copies.set(order.gid, { ...order, events, isCopy: true });
    return { ...order, events };
  }

  private forgetOldReads(): void {
    for (const [gid, { atMs }] of this.reads) if (this.nowMs() - atMs >= sharedForMs) this.reads.delete(gid);
  }
}
