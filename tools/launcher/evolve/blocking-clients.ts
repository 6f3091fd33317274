/**
 * Builds the errors for database sessions and transactions that block `evolve`. Each error suggests a shell command
 * that ends them.
 */
import { Failure } from '#client/failure.js';
import { findOpenTransactions, type OpenTransaction } from '#database/evolve/open-transactions.js';
import type { Inspection } from '../state/deletion/inspect-databases.js';
import { listData, switchCommand } from './opened-data.js';
import { serverOf, type ShopDatabases } from './shop-databases.js';

const endSessions =
  'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()';

/** @throws Failure if one of the inspected databases has a session or a prepared transaction */
export async function refuseOpenSessions(databases: ShopDatabases, inspection: Inspection): Promise<void> {
  const open = inspection.databases.filter(({ sessions }) => sessions.length > 0);
  if (open.length === 0) return;
  const names = open.map(({ name }) => name);
  await refusePreparedTransactions(databases, names);
  throw new Failure(
    `Nothing was deleted, because these databases are in use:\n  ${open.flatMap(({ sessions }) => sessions).join('\n  ')}\n` +
      `Close these clients, or end their sessions:\n  ${names.map((name) => databases.psqlCommand(name, endSessions)).join(' && ')}`,
  );
}

/**
 * Throws if one of the databases has a prepared transaction, because PostgreSQL refuses to drop or rename such a
 * database.
 */
export async function refusePreparedTransactions(
  databases: ShopDatabases,
  names: readonly string[],
): Promise<void> {
  for (const cluster of databases.clustersOf(names)) {
    const open = await databases.use((connections) => findOpenTransactions(connections, serverOf(cluster)));
    const prepared = open.filter(({ isPrepared, database }) => isPrepared && names.includes(database));
    if (prepared.length > 0)
      throw new Failure(
        `Nothing was changed, because of ${describeTransactions(databases, cluster, prepared)}`,
      );
  }
}

/** Returns a message that lists the open transactions of a cluster, followed by the command that ends them. */
export function describeTransactions(
  databases: ShopDatabases,
  cluster: string,
  open: readonly OpenTransaction[],
): string {
  const { site, current } = databases.shop;
  const list = `these open transactions:\n  ${open.map(({ description }) => description).join('\n  ')}`;
  // Two kinds of transaction cannot be rolled back by hand: a branch of an order's distributed transaction, which only
  // the coordinator of stage 10 may commit or abort, and a prepared transaction in a cluster that the current stage
  // does not run, which psql cannot reach. For both, suggest starting the stage that uses the database.
  const unreachable = open.filter(
    ({ isPrepared, isBranch, database }) =>
      (isBranch || (isPrepared && !databases.isPlanned(cluster))) &&
      !current.plan.databases.includes(database),
  );
  const other = listData(site).find((data) =>
    unreachable.some(({ database }) => data.databases.includes(database)),
  );
  if (other !== undefined)
    return `${list}\nOpen their stage, which finishes the shop's own transactions. End any others there:\n  ${switchCommand(site.state, other)}`;
  const commands = open.map(({ database, rollbackSql }) =>
    databases.psqlCommand(serverOf(cluster, database), rollbackSql),
  );
  return `${list}\nTo roll them back:\n  ${commands.join(' && ')}`;
}
