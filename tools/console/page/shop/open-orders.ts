/** The purchases of this tab whose outcome is unknown. They keep their keys through a reload. */
import type { PlaceOrder } from '#contract/console/shop.js';

export interface OpenOrder {
  /** Without a fault, which is only for the first attempt. */
  readonly body: PlaceOrder;
  readonly cause: PlaceOrder['cause'];
  readonly isRetriedByHand: boolean;
  /** By `Date.now()`, because `performance.now()` begins anew with a reload. */
  readonly placedAtMs: number;
  /** Absent until a response has named the order. */
  readonly orderId?: string;
}

const storageKey = 'tristate-open-orders';

export function readOpenOrders(): OpenOrder[] {
  return JSON.parse(sessionStorage.getItem(storageKey) ?? '[]') as OpenOrder[];
}

/** Returns the key of an open order for the same purchase. Another fault or protocol makes another purchase. */
export function findOpenKey(purchase: Pick<PlaceOrder, 'items' | 'protocol' | 'cause'>): string | undefined {
  return readOpenOrders().find(
    ({ body, cause }) =>
      JSON.stringify(body.items) === JSON.stringify(purchase.items) &&
      body.protocol === purchase.protocol &&
      (purchase.cause === undefined || purchase.cause === cause),
  )?.body.key;
}

/** Call this before the first attempt. */
export function keepOpenOrder(order: OpenOrder): void {
  store([...readOpenOrders(), order]);
}

export function keepOrderId(key: string, orderId: string): void {
  store(readOpenOrders().map((order) => (order.body.key === key ? { ...order, orderId } : order)));
}

export function forgetOpenOrder(key: string): void {
  store(readOpenOrders().filter(({ body }) => body.key !== key));
}

function store(orders: readonly OpenOrder[]): void {
  sessionStorage.setItem(storageKey, JSON.stringify(orders));
}
