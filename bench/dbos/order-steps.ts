import { newOrder } from '../limit/order-script.js';
import { recordOrder } from '../limit/order-statements.js';
import type { RecordedStatement } from '../limit/recording-sql.js';

/** The values in which two orders differ. */
export interface OrderInput {
  readonly id: string;
  readonly account: string;
  readonly key: string;
  readonly sku: string;
}

const placeholder = /<(id|account|key|sku)>/g;

/** The statements of a saga without its log, as the services send them, with placeholders among their values. */
export async function recordSteps(): Promise<RecordedStatement[]> {
  const order = newOrder('saga');
  const { insert, branches } = await recordOrder({
    ...order,
    id: '<id>',
    accountId: '<account>',
    idempotencyKey: '<key>',
    items: order.items.map((item) => ({ ...item, sku: '<sku>' })),
  });
  return [insert, ...branches.map(({ apply }) => apply)];
}

export function fillIn(values: readonly unknown[], order: OrderInput): unknown[] {
  return values.map((value) => {
    if (Array.isArray(value)) return fillIn(value, order);
    return typeof value === 'string'
      ? value.replaceAll(placeholder, (_, name: keyof OrderInput) => order[name])
      : value;
  });
}
