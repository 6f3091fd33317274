import { acknowledgesNothing } from '#database/postgres/sql.js';
import type { Product } from '#contract/inventory/products.js';
import type { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Problem } from '#contract/errors/problem.js';
import { outsideOfRequests } from '#service-kit/logging/correlation.js';
import type { Statement } from '#database/postgres/database.js';
import type { StoredProducts } from '../domain/search-products.js';

const bySkus: Statement<Product> = {
  name: 'search-products-by-skus',
  text: `
    SELECT sku, name, price_minor AS "priceMinor", available FROM inventory.products WHERE sku = ANY ($1)`,
  writersOf: acknowledgesNothing,
};

/** Reads the found products by their primary key. */
export class PostgresProducts implements StoredProducts {
  constructor(private readonly reader: ConsistentReader) {}

  async bySkus(skus: readonly string[]): Promise<ReadonlyMap<string, Product>> {
    const found = bySku(await this.reader.run(bySkus, [skus]));
    const missing = skus.filter((sku) => !found.has(sku));
    if (missing.length === 0) return found;
    return new Map([...found, ...(await this.latest(missing))]);
  }

  /** The index follows the primary. It may contain a product that the answering replica does not have yet. */
  private async latest(skus: readonly string[]): Promise<ReadonlyMap<string, Product>> {
    try {
      const { rows, atMost } = await outsideOfRequests(() => this.reader.runPositioned(bySkus, [skus]));
      this.reader.servedFromSource({ atMost });
      return bySku(rows);
    } catch (error) {
      // Without a primary, the replica's result is the best available.
      if (error instanceof Problem) return new Map();
      throw error;
    }
  }
}

function bySku(products: readonly Product[]): ReadonlyMap<string, Product> {
  return new Map(products.map((product) => [product.sku, product]));
}
