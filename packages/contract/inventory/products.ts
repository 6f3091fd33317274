import { z } from 'zod';
import { paging } from '../openapi/paging.js';

export const productSchema = z
  .object({ sku: z.string(), name: z.string(), priceMinor: z.int(), available: z.int() })
  .meta({ id: 'Product' });
export type Product = Readonly<z.infer<typeof productSchema>>;

export interface ProductPage {
  readonly items: readonly Product[];
  readonly total: number;
}

export interface ProductQuery {
  /** Words that the name or SKU must contain; empty for all. */
  readonly query: string;
  /** From 1. */
  readonly page: number;
  readonly pageSize: number;
}

export const productPageSchema = z
  .object({ items: z.array(productSchema), page: z.int(), pageSize: z.int(), total: z.int() })
  .meta({ id: 'ProductPage' });

/** The query string of `GET /api/products`, for inventory and search. */
export const productQuerySchema = z.strictObject({
  // The type text of PostgreSQL cannot store this character.
  query: z
    .string()
    .max(100)
    .refine((text) => !text.includes('\0'), 'must not hold a zero byte')
    .default(''),
  ...paging,
});

/** The products that the migrations create. */
export const standardProductCount = 194;
/** The skus of the further products that `catalogue.products` asks for have this prefix, and five digits. */
export const extraSkuPrefix = 'XTRA-';
