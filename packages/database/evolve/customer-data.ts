import type { Connections } from './connections.js';
import { catalogueChecksum, type NewShop } from './new-shop.js';
import { listObjects, type SchemaObject } from './schema-objects.js';
import { findSmokeTestOrders, smokeTestAccounts } from './smoke-test-orders.js';

/**
 * Matches the tables whose rows do not count as customer data: the processes fill them without any customer, or use
 * them only to detect repeated messages. `added_branches` and `unacknowledged` are included because their rows only annotate orders, and the
 * orders are checked separately. Also, release 0.4 left rows in `added_branches` when it deleted its smoke-test orders.
 *
 * A row in any other table counts as customer data, even if this release does not know the table.
 */
const bookkeeping =
  /\.(participant_term|retention|retained|closed_ids|fence|three_phase|set_aliases|set_decisions|leadership|added_branches|unacknowledged|known_addresses)$/;

const descriptions: Readonly<Record<string, string>> = {
  'account.entries': 'payments',
  'account.holds': 'reserved money',
  'inventory.movements': 'sales',
  'inventory.products': 'added or changed products',
};

type Query = [text: string, values: unknown[]];

export interface UnusedShop extends NewShop {
  /** Owners of the accounts that the launcher opens in every new shop. */
  readonly seededOwners: readonly string[];
}

export interface UsedTable {
  readonly database: string;
  /** True if a new shop has this table. Any other table belongs to the coordinator, an added service or the user. */
  readonly isOfShop: boolean;
  /** Names the data and its database for the user, for example `payments in shop_account`. */
  readonly description: string;
}

/** Describes the data that customers have added to these databases, for example `payments in shop_account`. */
export async function findCustomerData(
  connections: Connections,
  databases: readonly string[],
  unused: UnusedShop,
): Promise<string[]> {
  const tables = await findUsedTables(connections, databases, unused);
  return [...new Set(tables.map(({ description }) => description))];
}

/**
 * Returns the tables that contain rows beyond the seed data of a new shop. Rows that refer to the smoke-test orders of
 * `evolve` or to their accounts (see smoke-test-orders.ts) are ignored.
 */
export async function findUsedTables(
  connections: Connections,
  databases: readonly string[],
  unused: UnusedShop,
): Promise<UsedTable[]> {
  const smokeTestIds = [...(await findSmokeTestOrders(connections, databases)), ...smokeTestAccounts];
  const found: UsedTable[] = [];
  for (const database of databases) {
    const objects = await listObjects(connections, database);
    for (const { kind, name, schema, isMigrated } of objects) {
      const isOfShop = unused.objects.some((one) => one.name === name);
      if (kind !== 'table' || ((isOfShop || isMigrated) && bookkeeping.test(name))) continue;
      const idColumns = objects.filter(({ parent, type }) => parent === name && type === 'uuid');
      const query = signOfUse(name, unused) ?? rowBesideSmokeTests(name, idColumns, smokeTestIds);
      if ((await connections.query(database, ...query)).length === 0) continue;
      const description = `${descriptions[name] ?? name.slice(schema.length + 1)} in ${database}`;
      found.push({ database, isOfShop, description });
    }
  }
  return found;
}

/**
 * Returns a query that looks for a row unrelated to the smoke-test orders: a row in which none of `columns` contains
 * any of `ids`.
 */
function rowBesideSmokeTests(table: string, columns: readonly SchemaObject[], ids: readonly string[]): Query {
  const values = `ARRAY[${columns.map(({ name }) => name).join(', ')}]::uuid[]`;
  return [`SELECT FROM ${table} WHERE NOT ${values} && $1::uuid[] LIMIT 1`, [ids]];
}

/**
 * Returns a query that yields a row if a seeded table differs from its seed data. Returns undefined if `table` is not
 * seeded in a new shop.
 */
function signOfUse(table: string, { seededOwners, catalogue }: UnusedShop): Query | undefined {
  if (table === 'account.accounts')
    return [
      `SELECT FROM ${table} WHERE owner <> ALL ($1) OR balance_minor <> opening_balance_minor LIMIT 1`,
      [seededOwners],
    ];
  // The checksum '0' means an empty table. A start that was interrupted during its migrations leaves the table empty.
  if (table === 'inventory.products')
    return [`SELECT FROM (${catalogueChecksum}) AS found WHERE checksum NOT IN ($1, '0')`, [catalogue]];
  return undefined;
}
