import type { Connections } from './connections.js';
import { findSmokeTestOrders } from './smoke-test-orders.js';

/**
 * The tables from which the shop never deletes rows. `key` is the column that identifies the account, product or
 * transaction to which a row belongs.
 */
const lastingTables = [
  { table: 'account.accounts', key: 'id', type: 'uuid' },
  { table: 'account.entries', key: 'gid', type: 'uuid' },
  { table: 'account.transfers', key: 'id', type: 'uuid' },
  { table: 'inventory.products', key: 'sku', type: 'text' },
  { table: 'inventory.movements', key: 'gid', type: 'uuid' },
  { table: 'orders.orders', key: 'id', type: 'uuid' },
] as const;
type LastingTable = (typeof lastingTables)[number];

const maxBatchKeys = 10_000;

/**
 * Checks that every account, product, order, transfer and payment in `databases` also exists in one of `others`.
 * @returns descriptions of the missing rows, for example `3 rows of orders.orders in shop`
 */
export async function findMissingRows(
  connections: Connections,
  databases: readonly string[],
  others: readonly string[],
): Promise<string[]> {
  const smokeTestOrders = await findSmokeTestOrders(connections, databases);
  const withTable = async (all: readonly string[], table: string): Promise<string[]> => {
    const has = await Promise.all(all.map((database) => connections.hasTable(database, table)));
    return all.filter((_, index) => has[index]);
  };
  const found: string[] = [];
  for (const lasting of lastingTables) {
    const holders = await withTable(others, lasting.table);
    for (const database of await withTable(databases, lasting.table)) {
      let count = 0;
      for await (const keys of missingKeys(connections, lasting, database, holders))
        count += keys.filter((key) => !smokeTestOrders.includes(key)).length;
      if (count > 0)
        found.push(`${count} ${count === 1 ? 'row' : 'rows'} of ${lasting.table} in ${database}`);
    }
  }
  return found;
}

async function* missingKeys(
  connections: Connections,
  { table, key, type }: LastingTable,
  database: string,
  holders: readonly string[],
): AsyncGenerator<string[]> {
  const absent = `
    SELECT asked::text AS key FROM unnest($1::${type}[]) AS asked WHERE NOT EXISTS (SELECT FROM ${table} WHERE ${key} = asked)`;
  await connections.query(
    database,
    `BEGIN; DECLARE keys CURSOR FOR SELECT ${key}::text AS key FROM ${table}`,
  );
  for (;;) {
    let rows = await connections.query<{ key: string }>(database, `FETCH ${maxBatchKeys} FROM keys`);
    if (rows.length === 0) break;
    for (const holder of holders)
      rows = await connections.query(holder, absent, [rows.map((row) => row.key)]);
    yield rows.map((row) => row.key);
  }
  await connections.query(database, 'COMMIT');
}
