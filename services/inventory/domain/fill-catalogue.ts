import type { CacheService } from 'tristate-shop/cache';
import { extraSkuPrefix, standardProductCount } from '#contract/inventory/products.js';
import type { Product, Products } from './products.js';

const kinds = ['Kettle', 'Lamp', 'Mug', 'Notebook', 'Pillow', 'Rucksack', 'Teapot', 'Umbrella'];
const colours = ['Amber', 'Blue', 'Coral', 'Green', 'Ivory', 'Violet'];
const stock = 1_000_000;
/** Each batch is one statement, and one command of Redis. */
const maxBatchSize = 1_000;

export interface CatalogueStore extends Pick<Products, 'bySku'> {
  /** Adds all products in one transaction, except those whose sku is taken. */
  addMissing(products: readonly Product[]): Promise<void>;
}

/** Further models of the standard products. Their skus sort last, so the first pages of the catalogue stay the same. */
function extraProduct(index: number): Product {
  const kind = kinds[index % kinds.length];
  const colour = colours[Math.floor(index / kinds.length) % colours.length];
  return {
    sku: `${extraSkuPrefix}${String(index + 1).padStart(5, '0')}`,
    name: `${colour} ${kind}, model ${index + 1}`,
    priceMinor: 990 + (index % 50) * 100,
    available: stock,
  };
}

/** Extends the standard catalogue to `size` products. It removes none, and several instances may run it at once. */
export async function fillCatalogue(
  store: CatalogueStore,
  cache: Pick<CacheService<Product>, 'announce' | 'invalidate'> | undefined,
  size: number,
): Promise<void> {
  const extraCount = size - standardProductCount;
  for (let from = 0; from < extraCount; from += maxBatchSize) {
    const length = Math.min(maxBatchSize, extraCount - from);
    if ((await store.bySku(extraProduct(from + length - 1).sku)) !== undefined) continue;
    const batch = Array.from({ length }, (_, index) => extraProduct(from + index));
    const skus = batch.map(({ sku }) => sku);
    // The cache's filter must contain the skus before the commit.
    await cache?.announce(skus);
    await store.addMissing(batch);
    await cache?.invalidate(skus);
  }
}
