import type { Connections } from './connections.js';
import { catalogueChecksum, type NewShop } from './new-shop.js';
import { listObjects } from './schema-objects.js';
import { findTrialOrders } from './trial-orders.js';

/**
 * Tables that the processes fill by themselves, or that only guard against repeated messages. A row in any other table
 * counts as customers' data, also in a table that this release does not know.
 */
const bookkeeping =
  /\.(participant_term|retention|retained|closed_ids|fence|three_phase|set_\w+|leadership)$/;

const descriptions: Readonly<Record<string, string>> = {
  'account.entries': 'payments',
  'account.holds': 'reserved money',
  'inventory.movements': 'sales',
  'inventory.products': 'added or changed products',
};

export interface UnusedShop extends Pick<NewShop, 'catalogue'> {
  /** Owners of the accounts that the launcher opens in every new shop. */
  readonly seededOwners: readonly string[];
}

/** The data in these databases that a shop without customers does not have, for example `orders in shop_order_1`. */
export async function findCustomerData(
  connections: Connections,
  databases: readonly string[],
  unused: UnusedShop,
): Promise<string[]> {
  const trialOrders = await findTrialOrders(connections, databases);
  const found = new Set<string>();
  for (const database of databases) {
    const objects = await listObjects(connections, database);
    for (const { kind, name, schema } of objects) {
      if (kind !== 'table' || bookkeeping.test(name)) continue;
      const hasGid = objects.some((one) => one.name === `${name}.gid` && one.type === 'uuid');
      const orderId = name === 'orders.orders' ? 'id' : hasGid ? 'gid' : undefined;
      const rows = await (orderId === undefined
        ? connections.query(database, ...signOfUse(name, unused))
        : connections.query(database, `SELECT FROM ${name} WHERE ${orderId}::text <> ALL ($1) LIMIT 1`, [
            trialOrders,
          ]));
      if (rows.length > 0) found.add(`${descriptions[name] ?? name.slice(schema.length + 1)} in ${database}`);
    }
  }
  return [...found];
}

/** A query that returns a row if the table was used. */
function signOfUse(table: string, { seededOwners, catalogue }: UnusedShop): [string, unknown[]] {
  if (table === 'account.accounts')
    return [
      `SELECT FROM ${table} WHERE owner <> ALL ($1) OR balance_minor <> opening_balance_minor LIMIT 1`,
      [seededOwners],
    ];
  // A start that was interrupted during its migrations has left no products.
  if (table === 'inventory.products')
    return [`SELECT FROM (${catalogueChecksum}) AS found WHERE checksum NOT IN ($1, '0')`, [catalogue]];
  return [`SELECT FROM ${table} LIMIT 1`, []];
}
