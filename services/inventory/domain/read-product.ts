import type { CacheService, Found } from 'tristate-shop/cache';
import type { ConsistentReader } from '#database/consistency/consistent-reader.js';
import type { Product, Products } from './products.js';

/**
 * Reads a product by its sku: through the cache if the stage has one and the request's level allows it,
 * otherwise from the database.
 */
export async function readProduct(
  products: Products,
  cache: CacheService<Product> | undefined,
  reader: ConsistentReader | undefined,
  sku: string,
): Promise<Product | undefined> {
  if (cache === undefined || reader === undefined) return products.bySku(sku);
  const found = await cache.read(sku, reader.cacheRequirement());
  if (found.from === 'cache') reader.servedFromCache(found.ageMs, found);
  else reader.servedFromSource(found);
  return found.value;
}

/**
 * Reads a cached product of any age during an overload, if the request's level allows it. Undefined
 * otherwise, and without a cached value.
 */
export async function readStaleProduct<Value>(
  cache: Pick<CacheService<Value>, 'peek'> | undefined,
  reads: Pick<ConsistentReader, 'cacheRequirement' | 'servedFromCache'> | undefined,
  sku: string,
): Promise<{ readonly value: Value; readonly ageMs: number } | undefined> {
  if (cache === undefined || reads === undefined) return undefined;
  const { allowed, atLeast } = reads.cacheRequirement();
  if (!allowed || atLeast.lsn > 0n) return undefined;
  const found: Found<Value> | undefined = await cache.peek(sku);
  if (found?.value === undefined) return undefined;
  reads.servedFromCache(found.ageMs, found);
  return { value: found.value, ageMs: found.ageMs };
}
