/**
 * A smoke-test order is a real order of an account that does not exist. It reserves stock, is refused by the account
 * service, and is compensated, so it changes neither money nor stock. `evolve` places such orders to warm up new
 * processes, and to check that the shop can write.
 */
import type { Connections } from './connections.js';
import type { Placement } from './moves.js';

const smokeTestPrefix = '8fd96160-7337-4c3b-96d1-';

/**
 * The account ids of the smoke-test orders. No real account has such an id: the shop issues only UUIDv7, and the random
 * prefix avoids collisions with ids that people type into their own test data. The ids cover every shard, for any
 * number of shards.
 */
export const smokeTestAccounts: readonly string[] = Array.from(
  { length: 32 },
  (_, index) => `${smokeTestPrefix}${String(index).padStart(12, '0')}`,
);

/**
 * Returns the ids of the smoke-test orders that an interrupted run may have left in these databases. It also
 * searches the coordinator's log, which can still mention an order after an undo has dropped the order's database.
 */
export async function findSmokeTestOrders(
  connections: Connections,
  databases: readonly string[],
): Promise<string[]> {
  const logged = `SELECT gid AS id FROM coordinator.log WHERE kind = 'begin' AND strpos(body::text, $1) > 0`;
  const found: { id: string }[] = [];
  for (const database of databases) {
    found.push(...(await readSmokeTestOrders(connections, database)));
    if (await connections.hasTable(database, 'coordinator.log'))
      found.push(...(await connections.query<{ id: string }>(database, logged, [smokeTestPrefix])));
  }
  return found.map(({ id }) => id);
}

export async function readSmokeTestOrders(
  connections: Connections,
  database: string,
): Promise<{ id: string; status: string }[]> {
  const hasOrders = `SELECT FROM pg_attribute WHERE attrelid = to_regclass('orders.orders') AND attname = 'account_id'`;
  if ((await connections.query(database, hasOrders)).length === 0) return [];
  return connections.query(database, 'SELECT id, status FROM orders.orders WHERE account_id = ANY ($1)', [
    smokeTestAccounts,
  ]);
}

/**
 * Deletes the smoke-test orders that have ended. Their idempotency records are left to the retention job, so that a
 * late message is still rejected.
 * @param coordinator database of the coordinator's log, if the stage has one
 * @returns the number of smoke-test orders that have not ended
 */
export async function removeSmokeTestOrders(
  connections: Connections,
  { inventory, orders }: Placement,
  coordinator: string | undefined,
): Promise<number> {
  const hasLog = coordinator !== undefined && (await connections.hasTable(coordinator, 'coordinator.log'));
  let left = 0;
  for (const shard of orders) {
    const found = await readSmokeTestOrders(connections, shard);
    const rejected = found.filter(({ status }) => status === 'REJECTED').map(({ id }) => id);
    const ids = hasLog ? await removeEndedFromLog(connections, coordinator, rejected) : rejected;
    left += found.length - ids.length;
    if (ids.length === 0) continue;
    for (const database of inventory)
      await connections.query(database, 'DELETE FROM inventory.movements WHERE gid = ANY ($1)', [ids]);
    await connections.query(shard, 'DELETE FROM orders.added_branches WHERE order_id = ANY ($1)', [ids]);
    // Delete the order itself last, so that after an interruption its other rows can still be found.
    await connections.query(shard, 'DELETE FROM orders.orders WHERE id = ANY ($1)', [ids]);
  }
  return left;
}

/** Deletes the log records of the ended transactions among `gids`. Returns the gids that are no longer in the log. */
async function removeEndedFromLog(
  connections: Connections,
  database: string,
  gids: readonly string[],
): Promise<string[]> {
  if (gids.length === 0) return [];
  const ended = `SELECT gid FROM coordinator.log WHERE gid = ANY ($1) AND kind = 'end'`;
  await connections.query(database, `DELETE FROM coordinator.log WHERE gid IN (${ended})`, [gids]);
  const open = await connections.query<{ gid: string }>(
    database,
    'SELECT gid FROM coordinator.log WHERE gid = ANY ($1)',
    [gids],
  );
  return gids.filter((gid) => !open.some((row) => row.gid === gid));
}
