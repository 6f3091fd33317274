import type { CacheService } from 'tristate-shop/cache';
import type { Product, Products } from './products.js';

/** Adds a product. When this resolves, all reads find it, even if its absence was cached. */
export async function addProduct(
  products: Products,
  cache: CacheService<Product> | undefined,
  product: Product,
): Promise<'added' | 'sku-taken'> {
  // The filter must contain the sku before the commit. An unused sku in the filter does no harm.
  await cache?.announce([product.sku]);
  const added = await products.add(product);
  await cache?.invalidate([product.sku]);
  return added;
}
