import { expect, test } from '@jest/globals';
import { productSchema } from '#contract/inventory/products.js';
import { fillCatalogue } from './fill-catalogue.js';

function newCatalogueForTest() {
  const products = new Map();
  const calls = [];
  const store = {
    bySku: async (sku) => products.get(sku),
    addMissing: async (batch) => {
      calls.push(`add ${batch.length}`);
      for (const product of batch) if (!products.has(product.sku)) products.set(product.sku, product);
    },
  };
  const cache = {
    announce: async (skus) => void calls.push(`announce ${skus.length}`),
    invalidate: async (skus) => void calls.push(`invalidate ${skus.length}`),
  };
  return { products, calls, fill: (size) => fillCatalogue(store, cache, size) };
}

test('the catalogue grows to its size with valid products, and never shrinks', async () => {
  const { products, fill } = newCatalogueForTest();
  const extraCounts = [];
  for (const size of [194, 500, 2_500, 300]) {
    await fill(size);
    extraCounts.push(products.size);
  }
  expect(extraCounts).toEqual([0, 306, 2_306, 2_306]);
  expect([...products.values()].filter((product) => !productSchema.safeParse(product).success)).toEqual([]);
});

test('the cache learns of new products before they exist, and a restart writes nothing', async () => {
  const { calls, fill } = newCatalogueForTest();
  await fill(200);
  await fill(200);
  expect(calls).toEqual(['announce 6', 'add 6', 'invalidate 6']);
});
