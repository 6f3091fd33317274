import { wallClock, type Clock } from '#transactions/runtime/clock.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { OrderExecution } from './order-execution.js';
import type { Order, Orders } from './orders.js';
import { priced, totalOf } from './place-order.js';
import type { PriceList } from './price-list.js';

/** The request that placed an older order has ended. */
const abandonedAfterMs = 3_000;
const everyMs = 1_000;
const atOnce = 50;
const deadlineMs = 2_000;

/**
 * Finishes orders that stayed PENDING after a crash, or after the silence of a participant. Several instances
 * may do so at once, since every step is idempotent.
 */
export class ResumeOrders {
  private cancelNext: (() => void) | undefined;

  constructor(
    private readonly orders: Orders,
    private readonly prices: PriceList,
    private readonly execution: OrderExecution,
    private readonly logger: Log,
    private readonly clock: Clock = wallClock,
  ) {}

  start(): void {
    this.cancelNext = this.clock.after(everyMs, () => void this.round());
  }

  stop(): void {
    this.cancelNext?.();
    this.cancelNext = undefined;
  }

  private async round(): Promise<void> {
    try {
      const unfinished = await this.orders.unfinished(abandonedAfterMs, atOnce);
      await Promise.all(unfinished.map((order) => this.resume(order)));
    } catch (error) {
      this.logger.warn({ err: error }, 'cannot resume unfinished orders; retrying');
    } finally {
      if (this.cancelNext !== undefined) this.start();
    }
  }

  private async resume(order: Order): Promise<void> {
    const deadlineAtMs = this.clock.nowMs() + deadlineMs;
    const ready = order.totalMinor === null ? await this.price(order, deadlineAtMs) : order;
    if (ready === undefined) return;
    const result = await this.execution.resume(ready, deadlineAtMs);
    if (result.outcome === 'committed' || result.outcome === 'rejected')
      this.logger.info({ gid: order.id, ...result }, 'completed an unfinished order');
  }

  /** Undefined if the price is still unknown, or the product does not exist. */
  private async price(order: Order, deadlineAtMs: number): Promise<Order | undefined> {
    const prices = await this.prices.quote(
      order.items.map(({ sku }) => sku),
      deadlineAtMs,
    );
    if (prices === 'unavailable') return undefined;
    const items = priced(order.items, prices);
    if (items === undefined) {
      await this.orders.rejectUnpriced(order.id, 'unknown-sku');
      return undefined;
    }
    await this.orders.setPrices(order.id, items, totalOf(items));
    // Another instance may have stored a different price first. The stored one counts.
    return this.orders.byId(order.id);
  }
}
