import { z } from 'zod';

/** The part of an order that an added service receives. */
const orderPayload = z.object({
  accountId: z.guid(),
  items: z.array(
    z.object({ sku: z.string(), quantity: z.int().positive(), priceMinor: z.int().nonnegative() }),
  ),
  totalMinor: z.int().nonnegative(),
});
export type OrderPayload = z.infer<typeof orderPayload>;

interface OrderAction {
  readonly participant: string;
  readonly name: string;
  readonly payload: typeof orderPayload;
  routingKey(order: OrderPayload): string;
}

/** The action that `orderBranch` names in the declaration of a service (`Action` in packages/transactions). */
export function orderAction(participant: string, name: string): OrderAction {
  return { participant, name, payload: orderPayload, routingKey: ({ accountId }) => accountId };
}
