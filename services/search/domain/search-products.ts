import type { Product, ProductPage, ProductQuery } from '#contract/inventory/products.js';
import type { ProductIndex } from './product-index.js';

/** The index that follows the database. */
export interface FollowingIndex {
  /**
   * Resolves when the index satisfies the request.
   *
   * @throws Problem `no-primary`, `upstream-unavailable` after a second
   */
  forRequest(): Promise<Pick<ProductIndex, 'search'>>;
  /** Marks the index as outdated, so that it is rebuilt from scratch when the products are next read from the primary. */
  rebuild(): void;
}

/** Port of the product storage. */
export interface StoredProducts {
  /** The existing ones among these products, by sku. */
  bySkus(skus: readonly string[]): Promise<ReadonlyMap<string, Product>>;
}

/** Searches the index, and reads prices and stock from the database. */
export async function searchProducts(
  index: FollowingIndex,
  products: StoredProducts,
  query: ProductQuery,
): Promise<ProductPage> {
  const { skus, total } = (await index.forRequest()).search(query);
  const stored = await products.bySkus(skus);
  const items = skus.flatMap((sku) => stored.get(sku) ?? []);
  // The index has returned skus that the database lacks: a failover has lost these products, or a migration has renamed
  // them. Rebuild the index to remove the stale skus.
  if (items.length < skus.length) index.rebuild();
  return { items, total: total - (skus.length - items.length) };
}
