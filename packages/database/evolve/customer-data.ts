import type { Connections } from './connections.js';
import { catalogueChecksum, type NewShop } from './new-shop.js';
import { listObjects, type SchemaObject } from './schema-objects.js';
import { findTrialOrders, trialAccounts } from './trial-orders.js';

/**
 * Tables that the processes fill by themselves, or that only guard against repeated messages. `added_branches` only
 * annotates orders, which count by themselves, and release 0.4 has left such rows of deleted trial orders. A row in any
 * other table counts as customers' data, also in a table that this release does not know.
 */
const bookkeeping =
  /\.(participant_term|retention|retained|closed_ids|fence|three_phase|set_aliases|set_decisions|leadership|added_branches)$/;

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
  /** Whether a new shop has this table. The others belong to the coordinator, to added services or to the user. */
  readonly isOfShop: boolean;
  /** For example `orders in shop_order_1`. */
  readonly description: string;
}

/** The data in these databases that a shop without customers does not have, for example `orders in shop_order_1`. */
export async function findCustomerData(
  connections: Connections,
  databases: readonly string[],
  unused: UnusedShop,
): Promise<string[]> {
  const tables = await findUsedTables(connections, databases, unused);
  return [...new Set(tables.map(({ description }) => description))];
}

/** The tables with rows that a new shop does not have. A row that refers to a trial order or account does not count. */
export async function findUsedTables(
  connections: Connections,
  databases: readonly string[],
  unused: UnusedShop,
): Promise<UsedTable[]> {
  const trialIds = [...(await findTrialOrders(connections, databases)), ...trialAccounts];
  const found: UsedTable[] = [];
  for (const database of databases) {
    const objects = await listObjects(connections, database);
    for (const { kind, name, schema, isMigrated } of objects) {
      const isOfShop = unused.objects.some((one) => one.name === name);
      if (kind !== 'table' || ((isOfShop || isMigrated) && bookkeeping.test(name))) continue;
      const idColumns = objects.filter(({ parent, type }) => parent === name && type === 'uuid');
      const query = signOfUse(name, unused) ?? rowBesideTrials(name, idColumns, trialIds);
      if ((await connections.query(database, ...query)).length === 0) continue;
      const description = `${descriptions[name] ?? name.slice(schema.length + 1)} in ${database}`;
      found.push({ database, isOfShop, description });
    }
  }
  return found;
}

/** A query that returns a row unless all rows of the table have one of the ids in one of these columns. */
function rowBesideTrials(table: string, columns: readonly SchemaObject[], ids: readonly string[]): Query {
  const values = `ARRAY[${columns.map(({ name }) => name).join(', ')}]::uuid[]`;
  return [`SELECT FROM ${table} WHERE NOT ${values} && $1::uuid[] LIMIT 1`, [ids]];
}

/** For a table that has rows in a new shop: a query that returns a row if the table was used. */
function signOfUse(table: string, { seededOwners, catalogue }: UnusedShop): Query | undefined {
  if (table === 'account.accounts')
    return [
      `SELECT FROM ${table} WHERE owner <> ALL ($1) OR balance_minor <> opening_balance_minor LIMIT 1`,
      [seededOwners],
    ];
  // A start that was interrupted during its migrations has left no products.
  if (table === 'inventory.products')
    return [`SELECT FROM (${catalogueChecksum}) AS found WHERE checksum NOT IN ($1, '0')`, [catalogue]];
  return undefined;
}
