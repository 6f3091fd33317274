import { z } from 'zod';

/** The actions of an order's transaction (`Action` in packages/transactions). */

/** A free item has the price 0. */
const minor = z.int().nonnegative();

const stock = z.object({
  items: z
    .array(z.object({ sku: z.string().min(1), quantity: z.int32().positive(), priceMinor: minor }))
    .min(1)
    .max(200)
    .refine((items) => new Set(items.map(({ sku }) => sku)).size === items.length, 'a sku occurs twice'),
});
export type ReserveStock = z.infer<typeof stock>;

/** Takes the items out of stock, all or none. It is refused if a price differs from the quoted one. */
export const reserveStockAction = {
  participant: 'inventory',
  name: 'reserveStock',
  payload: stock,
  routingKey: ({ items }: ReserveStock): string => items[0]?.sku ?? '',
};

const debit = z.object({ accountId: z.guid().lowercase(), amountMinor: minor });
export type DebitAccount = z.infer<typeof debit>;

export const debitAccountAction = {
  participant: 'account',
  name: 'debitAccount',
  payload: debit,
  routingKey: ({ accountId }: DebitAccount): string => accountId,
};

/** Sets the order to CONFIRMED. Cancelled, it sets it to REJECTED. */
export const confirmOrderAction = {
  participant: 'order',
  name: 'confirmOrder',
  payload: z.object({}),
  // The order service counts an order when it answers the customer.
  countsAsOrder: false,
};
