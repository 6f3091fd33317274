import { z } from 'zod';

/** The part of an order that every added service receives. */
const orderFields = z.object({
  accountId: z.guid(),
  items: z.array(
    z.object({ sku: z.string(), quantity: z.int().positive(), priceMinor: z.int().nonnegative() }),
  ),
  totalMinor: z.int().nonnegative(),
});

export type OrderPayload<Data = never> = z.infer<typeof orderFields> & {
  /** The service's own entry in the order's `data`, as its schema has parsed it. Absent if the order has no entry. */
  data?: Data;
};

interface OrderAction<Data> {
  readonly participant: string;
  readonly name: string;
  readonly payload: z.ZodType<OrderPayload<Data>, OrderPayload<Data>>;
  routingKey(order: OrderPayload<Data>): string;
}

/**
 * The action that `orderBranch` names in the declaration of a service (`Action` in packages/transactions).
 *
 * @param data validates the service's entry in the order's `data`. It must be synchronous, and its result must be JSON.
 * Without it, the service accepts no entry.
 */
export function orderAction<Data = never>(
  participant: string,
  name: string,
  data: z.ZodType<Data> = z.never('this service takes no data'),
): OrderAction<Data> {
  const payload = z.preprocess(fromSentPayload, orderFields.extend({ data: data.optional() }));
  return {
    participant,
    name,
    payload: payload as OrderAction<Data>['payload'],
    routingKey: ({ accountId }) => accountId,
  };
}

/**
 * Returns the payload as it is sent and logged. With data, the order's fields are nested. A participant of release 0.10
 * then refuses the branch. It would otherwise drop the unknown field, and do the work without the customer's data.
 */
export function toSentPayload(order: OrderPayload, data: unknown): object {
  return data === undefined ? order : { order, data };
}

function fromSentPayload(sent: unknown): unknown {
  const { order, data } = (sent ?? {}) as { order?: object; data?: unknown };
  return order === undefined ? sent : { ...order, data };
}
