import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { fold, ProductIndex, type Searched } from './product-index.js';

const page = (query: string, number = 1, pageSize = 100) => ({ query, page: number, pageSize });

function indexOf(...products: Searched[]): ProductIndex {
  const index = new ProductIndex();
  index.add(products);
  return index;
}

const shop = (): ProductIndex =>
  indexOf(
    { sku: 'TEA-GRE-1', name: 'Green Teapot, size 1' },
    { sku: 'MUG-BLU-2', name: 'Blue Mug, 100% clay' },
    { sku: 'MUG_BLU.1', name: 'Blue Mug' },
    { sku: 'X', name: 'é' },
  );

describe('the product index', () => {
  it.each([
    ['', ['MUG-BLU-2', 'MUG_BLU.1', 'TEA-GRE-1', 'X']],
    ['b', ['MUG-BLU-2', 'MUG_BLU.1']],
    ['ue', ['MUG-BLU-2', 'MUG_BLU.1']],
    ['É', ['MUG-BLU-2', 'MUG_BLU.1', 'TEA-GRE-1', 'X']],
    [' clay,  blue ', ['MUG-BLU-2']],
    ['BLUE mug', ['MUG-BLU-2', 'MUG_BLU.1']],
    ['mug-blu', ['MUG-BLU-2']],
    ['gre', ['TEA-GRE-1']],
    ['size 2', []],
    // Each of its trigrams exists, but not the whole text.
    ['teapotea', []],
  ])('finds %j in names and skus, in any case, sorted by sku', (query, skus) => {
    expect(shop().search(page(query))).toEqual({ skus, total: skus.length });
  });

  it.each(['%', '_', '\\', '.', '.*', '100%', 'G_U'])('searches for %j literally', (query) => {
    const holds = (text: string): boolean => text.toLowerCase().includes(query.toLowerCase());
    const skus = ['MUG-BLU-2', 'MUG_BLU.1'].filter((sku) =>
      holds(`${sku} ${sku === 'MUG-BLU-2' ? '100% clay' : ''}`),
    );
    expect(shop().search(page(query)).skus).toEqual(skus);
  });

  it('finds no text that spans sku and name', () => {
    expect(indexOf({ sku: 'AB', name: 'CD' }).search(page('abcd')).total).toBe(0);
    expect(indexOf({ sku: 'AB', name: 'CD' }).search(page('bc')).total).toBe(0);
  });

  it('returns pages, and an empty one after the last', () => {
    expect(shop().search(page('', 2, 3))).toEqual({ skus: ['X'], total: 4 });
    expect(shop().search(page('', 3, 3))).toEqual({ skus: [], total: 4 });
  });

  it('counts a product once if it is added again', () => {
    const index = shop();
    index.add([
      { sku: 'X', name: 'é' },
      { sku: 'Y', name: 'é' },
      { sku: 'Y', name: 'é' },
    ]);
    expect(index.search(page('é', 2, 3))).toEqual({ skus: ['X', 'Y'], total: 5 });
    expect(index.size).toBe(5);
  });

  /** Few different letters, so that matches are frequent and trigrams repeat. */
  const text = (min: number, max: number) =>
    fc.array(fc.constantFrom('a', 'b', 'A', 'B', 'c', '%', '_', '\\', ' ', 'é', 'É', '𝄞'), {
      minLength: min,
      maxLength: max,
    });
  const joined = (min: number, max: number) => text(min, max).map((letters) => letters.join(''));
  const sku = fc
    .array(fc.constantFrom('a', 'b', 'A', 'B', '-', '.', '_', '1'), { minLength: 1, maxLength: 8 })
    .map((letters) => letters.join(''));

  it('finds the same products as a complete scan, for any query and order of additions', async () => {
    const products = fc.uniqueArray(fc.record({ sku, name: joined(1, 12) }), {
      selector: (product) => product.sku,
      maxLength: 30,
    });
    await fc.assert(
      fc.property(
        products,
        joined(0, 6),
        fc.nat(29),
        fc.integer({ min: 1, max: 5 }),
        (all, query, cut, size) => {
          const index = indexOf(...all.slice(0, cut));
          index.add(all.slice(cut));
          const holds = (whole: string): boolean =>
            query.split(' ').every((word) => fold(whole).includes(fold(word)));
          const expected = all
            .filter((product) => holds(`${product.sku} ${product.name}`))
            .map((product) => product.sku)
            .sort((one, other) => (one < other ? -1 : 1));
          const found = [];
          for (let number = 1; ; number += 1) {
            const { skus, total } = index.search(page(query, number, size));
            expect(total).toBe(expected.length);
            if (skus.length === 0) break;
            found.push(...skus);
          }
          expect(found).toEqual(expected);
        },
      ),
      { numRuns: 500 },
    );
  });
});
