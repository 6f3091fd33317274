import { z } from 'zod';

const skuRule = 'must be 1 to 64 letters, digits, dots, hyphens or underscores';

const newSkuSchema = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, skuRule);

/**
 * The sku of an existing product. Unlike the sku of a new product, it may contain non-ASCII characters, because an
 * existing database may already store such skus.
 */
export const skuSchema = z
  .string()
  .regex(/^[A-Za-z0-9\u00A0-\uFFFF][A-Za-z0-9._\u00A0-\uFFFF-]{0,63}$/, { error: skuRule, abort: true })
  // PostgreSQL rejects half of a surrogate pair.
  .refine((text) => !/\p{Surrogate}/u.test(text), skuRule);

/** Maximum for prices and stock, which keeps the total of an order far below 2^53. */
const maxPriceMinor = 100_000_000;
const maxAvailable = 100_000_000;

export const newProductSchema = z
  .strictObject({
    sku: newSkuSchema,
    name: z
      .string()
      .min(1)
      .max(200)
      .refine((text) => !text.includes('\0'), 'must not hold a zero byte'),
    priceMinor: z.int().min(0).max(maxPriceMinor),
    available: z.int().min(0).max(maxAvailable),
  })
  .meta({ id: 'NewProduct' });

export const cacheStateSchema = z
  .object({ enabled: z.boolean().meta({ description: 'false: this shop has no cache' }) })
  .meta({ id: 'CacheState' });
export type CacheState = z.infer<typeof cacheStateSchema>;
