import { LRUCache } from 'lru-cache';
import { callOf, outcomeOf } from '#contract/console/attempt-outcome.js';
import type { Attempt, PlaceOrder } from '#contract/console/shop.js';
import type { PlacedOrder } from '#contract/console/theatre.js';

const maxOrders = 60;

interface Sent extends Omit<PlacedOrder, 'gid' | 'outcome'> {
  gid?: string;
  outcome?: PlacedOrder['outcome'];
  waitedMs?: number;
  isFaultIdle?: true;
  calls?: NonNullable<PlacedOrder['calls']>;
}

/** The latest orders that visitors placed through this console, without their customers. */
export class PlacedOrders {
  private readonly orders = new LRUCache<string, Sent>({ max: maxOrders });

  constructor(private readonly nowMs: () => number = Date.now) {}

  /** Call this before each attempt. The first one starts the customer's wait. */
  begin(
    { key, items, protocol, cause }: PlaceOrder,
    stage: number | undefined,
    paused: readonly string[] = [],
  ): void {
    if (this.orders.has(key)) return;
    const atMs = this.nowMs();
    this.orders.set(key, {
      atMs,
      stage,
      items: items.map(({ sku, quantity }) => ({ sku, quantity })),
      ...(protocol !== undefined && { protocol }),
      ...(cause !== undefined && { cause }),
      ...(paused.length > 0 && { paused }),
    });
  }

  /** @returns whether this attempt is the first to find the order confirmed */
  attemptEnded(key: string, attempt: Attempt): boolean {
    // `get()` would move the order to the top of the list.
    const order = this.orders.peek(key);
    if (order === undefined) return false;
    if (attempt.orderId !== undefined) order.gid = attempt.orderId;
    if (order.waitedMs !== undefined) return false;
    order.outcome = outcomeOf(attempt, order.outcome);
    const [endedAtMs, first] = [this.nowMs(), order.calls?.[0]];
    const call = callOf(first ? 'retry' : 'order', attempt, endedAtMs, order.outcome);
    order.calls = first ? [first, call] : [call];
    if (order.outcome !== 'timeout') order.waitedMs = endedAtMs - order.atMs;
    return order.outcome === 'success';
  }

  hasOutcome(key: string): boolean {
    return this.orders.peek(key)?.waitedMs !== undefined;
  }

  markFaultIdle(key: string): void {
    const order = this.orders.peek(key);
    if (order !== undefined) order.isFaultIdle = true;
  }

  find(gid: string): PlacedOrder | undefined {
    return this.latest().find((order) => order.gid === gid);
  }

  /** The latest order first. An order that the shop did not record has no events, and is absent. */
  latest(): PlacedOrder[] {
    return [...this.orders.values()].flatMap((order) => {
      const { gid, outcome } = order;
      return gid === undefined || outcome === undefined ? [] : [{ ...order, gid, outcome }];
    });
  }
}
