import { z } from 'zod';
import { protocolNames } from '../choices.js';
import { skuSchema } from '../inventory/schemas.js';
import { orderDataSchema } from './order-data.js';

const maxItems = 100;
const maxQuantity = 1_000;

const itemSchema = z.strictObject({
  sku: skuSchema.meta({ example: 'MUG-BLU-1' }),
  quantity: z.int().min(1).max(maxQuantity).meta({ example: 1 }),
});

export const newOrderSchema = z
  .strictObject({
    items: z
      .array(itemSchema)
      .min(1)
      .max(maxItems)
      .superRefine((items, context) => {
        const seen = new Set<string>();
        for (const [index, { sku }] of items.entries()) {
          if (seen.has(sku)) {
            context.addIssue({
              code: 'custom',
              path: [index, 'sku'],
              message: `${sku} is in the order twice`,
            });
          }
          seen.add(sku);
        }
      }),
    protocol: z
      .string()
      .max(32)
      .optional()
      .meta({
        description: `One of ${protocolNames.join(', ')}. By default, 3pc and none need the admin token.`,
        example: 'saga',
      }),
    data: orderDataSchema.optional(),
  })
  .meta({ id: 'NewOrder' });

export const orderSchema = z
  .object({
    id: z.uuid(),
    status: z.enum(['PENDING', 'CONFIRMED', 'REJECTED']),
    protocol: z.enum([...protocolNames, 'local', 'best-effort']),
    items: z.array(z.object({ sku: z.string(), quantity: z.int(), priceMinor: z.int().optional() })),
    totalMinor: z.int().nullable().meta({ description: 'null until the prices are known' }),
    code: z.string().optional().meta({ description: 'Reason of the rejection' }),
    createdAt: z.iso.datetime(),
  })
  .meta({ id: 'Order' });
export type Order = z.infer<typeof orderSchema>;

export const orderPageSchema = z
  .object({ items: z.array(orderSchema), page: z.int(), pageSize: z.int(), total: z.int() })
  .meta({ id: 'OrderPage' });

export const orderIdSchema = z.uuid('must be a UUID');
