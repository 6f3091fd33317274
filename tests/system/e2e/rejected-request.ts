import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { rawCall } from './raw-call.js';
import type { Answer, Customer } from './shop-client.js';

export const SKU = 'MUG-BLU-1';
export const GOOD_ORDER = JSON.stringify({ items: [{ sku: SKU, quantity: 1 }] });
export const JSON_BODY = { 'content-type': 'application/json' };

/** State that a rejected request must not change. */
export async function snapshotOf(customer: Customer): Promise<unknown> {
  const orders = z.object({ total: z.int() }).parse((await customer.get('/api/orders')).body);
  return {
    balanceMinor: await customer.balanceMinor(),
    orders: orders.total,
    stock: (await customer.product(SKU)).available,
  };
}

/** Sends a body unchanged, with all headers of an order. */
export function postRaw(
  customer: Customer,
  path: string,
  body: string | Buffer,
  headers: Record<string, string> = {},
  chunked = false,
): Promise<Answer> {
  return rawCall(customer.baseUrl, {
    method: 'POST',
    path,
    body,
    chunked,
    headers: {
      authorization: `Bearer ${customer.token}`,
      'idempotency-key': randomUUID(),
      ...JSON_BODY,
      ...headers,
    },
  });
}
