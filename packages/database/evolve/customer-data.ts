import { extraSkuPrefix } from '#contract/inventory/products.js';
import type { Connections } from './connections.js';

/** $1: owners of the accounts that every new shop gets. The migrations add all their products in one transaction. */
const signs = [
  { table: 'orders.orders', what: 'orders', query: 'SELECT FROM orders.orders' },
  {
    table: 'account.accounts',
    what: 'accounts',
    query: 'SELECT FROM account.accounts, given WHERE owner <> ALL (seeded)',
  },
  { table: 'account.transfers', what: 'transfers', query: 'SELECT FROM account.transfers' },
  {
    table: 'inventory.products',
    what: 'added products',
    query: `SELECT FROM inventory.products WHERE sku !~ '^${extraSkuPrefix}[0-9]{5}$'
      HAVING count(DISTINCT added_by::text) > 1`,
  },
];

/** The data in these databases that a new shop does not have, for example `orders in shop_order_1`. */
export async function findCustomerData(
  connections: Connections,
  databases: readonly string[],
  seededOwners: readonly string[],
): Promise<string[]> {
  const found: string[] = [];
  for (const database of databases) {
    for (const { table, what, query } of signs) {
      const exists = await connections.query(database, 'SELECT WHERE to_regclass($1) IS NOT NULL', [table]);
      if (exists.length === 0) continue;
      const text = `WITH given AS (SELECT $1::text[] AS seeded) ${query} LIMIT 1`;
      if ((await connections.query(database, text, [seededOwners])).length > 0)
        found.push(`${what} in ${database}`);
    }
  }
  return found;
}
