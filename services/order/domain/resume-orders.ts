import type { Resumable } from '#transactions/client/resume-loop.js';
import type { Log } from '#transactions/runtime/observers.js';
import type { OrderExecution } from './order-execution.js';
import type { Order, Orders } from './orders.js';
import { priced, totalOf } from './place-order.js';
import type { PriceList } from './price-list.js';

/** Finishes orders that stayed PENDING, for a `ResumeLoop`. */
export class ResumeOrders implements Resumable<Order> {
  constructor(
    private readonly orders: Orders,
    private readonly prices: PriceList,
    private readonly execution: OrderExecution,
    private readonly logger: Log,
  ) {}

  unfinished(olderThanMs: number, limit: number): Promise<Order[]> {
    return this.orders.unfinished(olderThanMs, limit);
  }

  async resume(order: Order, deadlineAtMs: number): Promise<void> {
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
