/** Computes the schema and seed data of a new shop. Anything else in a database was added by a user or by customers. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { extraSkuPrefix } from '#contract/inventory/products.js';
import { contextNames, type ContextName } from '../config.js';
import { projectRoot } from '../postgres/migrations.js';
import type { Connections } from './connections.js';
import { listObjects, type SchemaObject } from './schema-objects.js';

/** The folders with the migrations of each context's schema, in the order in which its service applies them. */
export const migrationFolders: Readonly<Record<ContextName, readonly string[]>> = {
  account: ['services/account/adapters/migrations', 'packages/transactions/migrations'],
  inventory: ['services/inventory/adapters/migrations', 'packages/transactions/migrations'],
  orders: ['services/order/adapters/migrations', 'packages/transactions/migrations'],
};

export interface NewShop {
  readonly objects: readonly SchemaObject[];
  /** Result of `catalogueChecksum`. */
  readonly catalogue: string;
  /** Maps a column's name, as in `objects`, to the SQL of its default value. Columns without a default are absent. */
  readonly defaults: ReadonlyMap<string, string>;
}

/**
 * A checksum of the product catalogue. Sales do not change it, because it uses the sum of the available, reserved and
 * sold stock. It skips the products that were generated for a larger catalogue, unless their total stock has changed.
 */
export const catalogueChecksum = `
  SELECT coalesce(sum(hashtextextended((sku, name, price_minor, initial, available + reserved + sold)::text, 0)), 0)::text AS checksum
  FROM inventory.products WHERE sku !~ '^${extraSkuPrefix}[0-9]{5}$' OR available + reserved + sold <> initial`;

const defaultsSql = `
  SELECT format('%s.%I', adrelid::regclass, attname) AS name, pg_get_expr(adbin, adrelid) AS sql
  FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum`;

/**
 * Finds out what a new shop contains by running the migrations in a transaction that is rolled back. This way, no
 * separate list of tables has to be kept up to date.
 * @param database a database whose schemas no service uses, because the transaction locks them
 */
export async function readNewShop(connections: Connections, database: string): Promise<NewShop> {
  await connections.query(database, 'BEGIN');
  try {
    for (const schema of contextNames) await connections.query(database, createSchemaSql(schema));
    await connections.query(database, 'SET LOCAL search_path = pg_catalog');
    const objects = await listObjects(connections, database);
    const [row] = await connections.query<{ checksum: string }>(database, catalogueChecksum);
    const defaults = await connections.query<{ name: string; sql: string }>(database, defaultsSql);
    return {
      defaults: new Map(defaults.map(({ name, sql }) => [name, sql])),
      objects: objects.filter(({ schema }) => contextNames.some((name) => name === schema)),
      catalogue: row?.checksum ?? '',
    };
  } finally {
    await connections.query(database, 'ROLLBACK');
  }
}

function createSchemaSql(schema: ContextName): string {
  const files = migrationFolders[schema].flatMap((folder) =>
    readdirSync(join(projectRoot, folder))
      .sort()
      .map((file) => readFileSync(join(projectRoot, folder, file), 'utf8')),
  );
  return `
    DO $$ BEGIN
      IF to_regnamespace('${schema}') IS NOT NULL THEN ALTER SCHEMA ${schema} RENAME TO evolve_aside_${schema}; END IF;
    END $$;
    CREATE SCHEMA ${schema};
    SET LOCAL search_path = ${schema};
    ${files.join('\n;\n')}`;
}
