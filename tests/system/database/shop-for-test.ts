import { randomUUID } from 'node:crypto';
import type { Database } from '#database/postgres/database.js';
import { LocalExecution } from '#services/order/adapters/stages-1-to-7/local-execution.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import { PlaceOrder, type PlaceOrderResult } from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { PostgresProducts } from '#services/inventory/adapters/products.js';
import type { PriceSource } from '#contract/inventory/price-source.js';
import { newOrderTraceForTest, newParticipantForTest } from '../integration/participant-for-test.js';

export interface ShopForTest {
  readonly orders: PostgresOrders;
  readonly execution: LocalExecution;
  place(accountId: string, items: Record<string, number>, idempotencyKey?: string): Promise<PlaceOrderResult>;
}

/** Shop with one database for all services, in which an order is one local transaction. */
export function newShopForTest(
  database: Database,
  prices: PriceSource = new PostgresProducts(database, database),
): ShopForTest {
  const orders = new PostgresOrders(database);
  const execution = new LocalExecution(database, newParticipantForTest(database), newOrderTraceForTest());
  const placeOrder = new PlaceOrder(orders, new PriceList(prices), execution);
  return {
    orders,
    execution,
    place: (accountId, items, idempotencyKey = randomUUID()) => {
      const list = Object.entries(items).map(([sku, quantity]) => ({ sku, quantity }));
      return placeOrder.place(
        { accountId, idempotencyKey, protocol: 'saga', items: list },
        Date.now() + 5_000,
      );
    },
  };
}
