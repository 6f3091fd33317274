import { z } from 'zod';

const sku = z.string().min(1).max(64);

export const pricesQuerySchema = z.object({
  sku: z.union([sku.transform((one) => [one]), z.array(sku).min(1).max(200)]),
});

/** Products that are not sold are missing. */
export const pricesSchema = z.object({
  prices: z.array(z.object({ sku: z.string(), priceMinor: z.int() })),
});
export type Prices = z.infer<typeof pricesSchema>;
