import { hash } from 'node:crypto';
import { protocolNames } from '#contract/choices.js';
import type { OrderData } from '#contract/order/order-data.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { checkData, type DataRefusal } from './check-data.js';
import { overloadRetryMs, type ExecutionResult, type OrderExecution } from './order-execution.js';
import { newOrderId } from './order-shards.js';
import type { NewOrder, Order, OrderStatus, Orders, PricedItem, RequestedItem } from './orders.js';
import type { PriceList } from './price-list.js';

export interface PlaceOrderRequest {
  readonly accountId: string;
  readonly idempotencyKey: string;
  readonly protocol: CommitProtocolName;
  /** True if the client has named no protocol. The default can change between a request and its retry. */
  readonly isDefaultProtocol?: boolean;
  /** True if the client may repeat an order with this protocol, but may not begin one. */
  readonly isRetryOnly?: boolean;
  readonly items: readonly RequestedItem[];
  readonly data?: OrderData | undefined;
}

export type PlaceOrderResult =
  /** The order has one of the three states. */
  | { result: 'placed'; order: Order }
  /** No effect: the key is new, and the request may only be a retry. */
  | { result: 'not-allowed' }
  /** The key belongs to a different request. */
  | { result: 'key-reused' }
  /** No effect. The client may use the key again. */
  | { result: 'overloaded'; retryAfterMs: number }
  /** No effect: the key is new, and its data is not accepted. */
  | DataRefusal;

/** Share of the order's time for reading the prices. */
const quoteShare = 0.5;
/** Share of the order's time for reading the prices and checking the data together. */
const checkShare = 0.75;

/** Places an order: reads its prices, stores it under its idempotency key, and executes it. */
export class PlaceOrder {
  constructor(
    private readonly orders: Orders,
    private readonly prices: PriceList,
    private readonly execution: OrderExecution,
    private readonly nowMs: () => number = Date.now,
    private readonly newId: (accountId: string) => string = newOrderId,
  ) {}

  /** Responds by `deadlineAtMs` (epoch milliseconds), if necessary with a PENDING order. */
  async place(request: PlaceOrderRequest, deadlineAtMs: number): Promise<PlaceOrderResult> {
    if (request.isRetryOnly === true) return this.repeat(request, deadlineAtMs, { result: 'not-allowed' });
    const now = this.nowMs();
    const skus = request.items.map(({ sku }) => sku);
    const prices = await this.prices.quote(skus, now + (deadlineAtMs - now) * quoteShare);
    const order = this.newOrder(request);
    const refusal =
      order.data && (await checkData(order, this.execution, now + (deadlineAtMs - now) * checkShare));
    // A retry gets the answer of its key, even if the service or its schema has changed since the first request.
    if (refusal !== undefined) return this.repeat(request, deadlineAtMs, refusal);
    if (prices === 'unavailable') return this.record(order, request, deadlineAtMs);

    const items = priced(request.items, prices);
    if (items === undefined) {
      return this.record({ ...order, status: 'REJECTED', code: 'unknown-sku' }, request, deadlineAtMs);
    }
    const pricedOrder = { ...order, items, totalMinor: totalOf(items) };
    const result = await this.execution.place(pricedOrder, deadlineAtMs);
    if (result.outcome === 'duplicate') return this.repeat(request, deadlineAtMs);
    if (result.outcome === 'rejected' && result.code === 'price-changed') this.prices.forget(skus);
    return resultOf(pricedOrder, result);
  }

  private newOrder(request: PlaceOrderRequest): NewOrder {
    const { accountId, idempotencyKey, items } = request;
    const protocol = this.execution.protocolOf(request.protocol);
    const { addedBranches } = this.execution;
    const requestHash = hashOf(request);
    const createdAt = new Date(this.nowMs()).toISOString();
    return {
      id: this.newId(accountId),
      accountId,
      idempotencyKey,
      requestHash,
      protocol,
      items,
      status: 'PENDING',
      totalMinor: null,
      createdAt,
      ...(addedBranches !== undefined && { addedBranches }),
      ...(hasEntries(request.data) && { data: request.data }),
    };
  }

  /** Stores an order that cannot be executed now: it is already rejected, or has no prices yet. */
  private async record(
    order: NewOrder,
    request: PlaceOrderRequest,
    deadlineAtMs: number,
  ): Promise<PlaceOrderResult> {
    const added = await this.orders.add(order);
    if (added === 'duplicate') return this.repeat(request, deadlineAtMs);
    return { result: 'placed', order };
  }

  /**
   * Response to a request with a used key: the same order, in its current state.
   *
   * @param ofNewKey the response if no order has the key
   */
  private async repeat(
    request: PlaceOrderRequest,
    deadlineAtMs: number,
    ofNewKey?: PlaceOrderResult,
  ): Promise<PlaceOrderResult> {
    const found = await this.orders.byKey(request.accountId, request.idempotencyKey);
    if (found === undefined && ofNewKey !== undefined) return ofNewKey;
    // A full coordinator has refused the order with this key in the meantime, which has released the key.
    if (found === undefined) return { result: 'overloaded', retryAfterMs: overloadRetryMs };
    const protocols = request.isDefaultProtocol === true ? protocolNames : [request.protocol];
    if (!protocols.some((protocol) => hashOf({ ...request, protocol }) === found.requestHash))
      return { result: 'key-reused' };
    const { order } = found;
    if (order.status !== 'PENDING' || order.totalMinor === null) return { result: 'placed', order };
    return resultOf(order, await this.execution.resume(order, deadlineAtMs));
  }
}

/** The items with their prices, or undefined if one of them is not sold. */
export function priced(
  items: readonly RequestedItem[],
  prices: ReadonlyMap<string, number | undefined>,
): PricedItem[] | undefined {
  const result: PricedItem[] = [];
  for (const { sku, quantity } of items) {
    const priceMinor = prices.get(sku);
    if (priceMinor === undefined) return undefined;
    result.push({ sku, quantity, priceMinor });
  }
  return result;
}

export function totalOf(items: readonly PricedItem[]): number {
  return items.reduce((sum, { quantity, priceMinor }) => sum + quantity * priceMinor, 0);
}

function resultOf(order: Order, result: ExecutionResult): PlaceOrderResult {
  return result.outcome === 'overloaded'
    ? { result: 'overloaded', retryAfterMs: result.retryAfterMs }
    : { result: 'placed', order: withOutcome(order, result) };
}

function withOutcome(order: Order, result: ExecutionResult): Order {
  const status: OrderStatus =
    result.outcome === 'committed' ? 'CONFIRMED' : result.outcome === 'rejected' ? 'REJECTED' : 'PENDING';
  return result.outcome === 'rejected' ? { ...order, status, code: result.code } : { ...order, status };
}

/** Requests with equal content have equal hashes. Stored orders have these hashes, so the format must not change. */
function hashOf({ protocol, items, data }: PlaceOrderRequest): string {
  const content = [protocol, items.map(({ sku, quantity }) => [sku, quantity])];
  const canonical = hasEntries(data)
    ? JSON.stringify([...content, data], withSortedKeys)
    : JSON.stringify(content);
  return hash('sha256', canonical, 'base64url');
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)));
}

function hasEntries(data: OrderData | undefined): data is OrderData {
  return data !== undefined && Object.keys(data).length > 0;
}
