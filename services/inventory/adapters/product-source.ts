import { acknowledgesNothing } from '#database/postgres/sql.js';
import type { CacheSource, Loaded, AllIds } from 'tristate-shop/cache';
import type { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { outsideOfRequests } from '#service-kit/logging/correlation.js';
import type { Database, Statement } from '#database/postgres/database.js';
import { startPosition, type Position } from '#database/postgres/position.js';
import type { Product } from '../domain/products.js';
import { bySkus, toProduct } from './products.js';

const allSkus: Statement<{ sku: string }> = {
  name: 'product-all-skus',
  text: 'SELECT sku FROM inventory.products',
  writersOf: acknowledgesNothing,
};

/**
 * The start time of the server tells apart the copies of a data folder. The file of the table changes if the database or
 * the table is created again, as by a restore from a dump.
 */
const identity: Statement<{ identity: string }> = {
  name: 'inventory-identity',
  text: `
    SELECT left(encode(sha256(convert_to(concat_ws(' ',
      extract(epoch FROM pg_postmaster_start_time()), pg_relation_filepath('inventory.products')
    ), 'UTF8')), 'hex'), 12) AS identity`,
  writersOf: acknowledgesNothing,
  isBackground: true,
};

/** Loads products for the cache, with the position at which they were read. */
export class ProductSource implements CacheSource<Product> {
  constructor(
    private readonly reader: ConsistentReader,
    private readonly database: Database,
  ) {}

  async load(skus: readonly string[]): Promise<Loaded<Product>> {
    const { rows, ...read } = await this.reader.runPositioned(bySkus, [skus]);
    return { values: new Map(rows.map((row) => [row.sku, toProduct(row)])), ...read };
  }

  loadLatest(skus: readonly string[]): Promise<Loaded<Product>> {
    return outsideOfRequests(() => this.load(skus));
  }

  async allIds(): Promise<AllIds> {
    const { rows, atLeast } = await outsideOfRequests(() => this.reader.runPositioned(allSkus, []));
    return { ids: rows.map(({ sku }) => sku), atLeast };
  }

  /** A single server has no lagging replica, and its reads have no positions. */
  position(): Promise<Position> {
    return this.reader.replicated ? this.database.position() : Promise.resolve(startPosition);
  }

  /** Differs from the identity of every other database, and changes with a restore, a restart or a failover. */
  async identity(): Promise<string> {
    const [row] = await outsideOfRequests(() => this.database.run(identity, []));
    return row?.identity ?? '';
  }

  epoch(): number {
    return this.database.members.epoch;
  }
}
