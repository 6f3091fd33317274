import { z } from 'zod';
import type { CacheOptions } from 'tristate-shop/cache';
import { productSchema } from '#contract/inventory/products.js';
import type { Product } from '../domain/products.js';

/** Every order invalidates the cached product. The TTL limits the effect of a lost invalidation. */
const ttlMs = 10_000;
const absentTtlMs = 1_000;
const staleMs = 5_000;
/** Popular products are read several times within this time. Each read could also have come this much earlier. */
const sharedForMs = 100;
/** Maximum age of a product that an overloaded shop serves. */
const maxStaleMs = 60_000;
/** Longer than any load whose result is stored. */
const maxLoadMs = 20_000;

export function productCacheOptions(maxReplicaLagMs: number): CacheOptions<Product> {
  return {
    name: 'product',
    schema: z.strictObject(productSchema.shape),
    ttlMs,
    absentTtlMs,
    staleMs,
    sharedForMs,
    maxStaleMs,
    floorTtlMs: maxReplicaLagMs + maxLoadMs,
  };
}
