import type { Client } from 'pg';
import type { CustomerSession } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { asSuperuser } from '#launcher/postgres/roles.js';
import { findLiveRun, type RunningProcess } from '#launcher/state/run-record.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import type { DataContext } from '../file/experiment.js';
import type { ExperimentShop } from './experiment-shop.js';
import { findPrimaries } from './targets.js';

const schemaOf: Readonly<Record<DataContext, string>> = {
  account: 'account',
  inventory: 'inventory',
  order: 'orders',
};
const ofShop = `datname NOT IN ('postgres', 'template0', 'template1', '${clusterDatabase}')`;
const maxLockAttempts = 20;

function serversOf(state: StateFolder): RunningProcess[] {
  return (findLiveRun(state)?.processes ?? []).filter(({ kind }) => kind === 'postgres');
}

/** The rows that all servers have read from the shop's tables and indexes, by PostgreSQL's own statistics. */
export async function countRowsRead(state: StateFolder): Promise<number> {
  const text = `SELECT coalesce(sum(tup_returned), 0)::float8 AS rows FROM pg_stat_database WHERE ${ofShop}`;
  const read = async (client: Client): Promise<number> =>
    (await client.query<{ rows: number }>(text)).rows[0]?.rows ?? 0;
  const counts = await Promise.all(serversOf(state).map(({ port }) => asSuperuser(state, port, read)));
  return counts.reduce((sum, count) => sum + count, 0);
}

interface LocatedDatabase {
  readonly port: number;
  readonly name: string;
}

async function databasesOn(state: StateFolder, servers: readonly string[]): Promise<LocatedDatabase[]> {
  const lists = servers.map(async (server) => {
    const port = serversOf(state).find(({ name }) => name === server)?.port ?? 0;
    const { rows } = await asSuperuser(state, port, (client) =>
      client.query<{ datname: string }>(`SELECT datname FROM pg_database WHERE ${ofShop}`),
    );
    return rows.map(({ datname }) => ({ port, name: datname }));
  });
  return (await Promise.all(lists)).flat();
}

/** The databases on the primaries that hold a context. Undefined for a shop that is not the experiment's own, or has no primary. */
export async function findDatabases(
  { host, state }: ExperimentShop,
  context: DataContext,
): Promise<LocatedDatabase[] | undefined> {
  const primaries = state && (await findPrimaries(host));
  if (state === undefined || primaries === undefined) return undefined;
  const holdsContext = async (client: Client): Promise<boolean> =>
    (await client.query('SELECT FROM pg_namespace WHERE nspname = $1', [schemaOf[context]])).rowCount !== 0;
  const databases = await databasesOn(state, primaries);
  const found = await Promise.all(
    databases.map(({ port, name }) => asSuperuser(state, port, holdsContext, name)),
  );
  return databases.filter((_, index) => found[index]);
}

/** The rows of a query in all shards of a context. Undefined if these databases cannot be read. */
export async function queryContext<Row extends object>(
  shop: ExperimentShop,
  context: DataContext,
  text: string,
  values: readonly unknown[],
): Promise<Row[] | undefined> {
  const { state } = shop;
  const read = async (client: Client): Promise<Row[]> => (await client.query<Row>(text, [...values])).rows;
  try {
    const databases = await findDatabases(shop, context);
    if (state === undefined || databases === undefined) return undefined;
    return (
      await Promise.all(databases.map(({ port, name }) => asSuperuser(state, port, read, name)))
    ).flat();
  } catch {
    return undefined;
  }
}

/** The idempotency keys of the confirmed orders of these customers, in all shards. Undefined without a primary. */
export async function listChargedKeys(
  shop: ExperimentShop,
  customers: readonly CustomerSession[],
): Promise<string[] | undefined> {
  const text = `SELECT idempotency_key AS key FROM orders.orders WHERE status = 'CONFIRMED' AND account_id = ANY($1)`;
  const accountIds = await Promise.all(customers.map((customer) => customer.accountId())).catch(
    () => undefined,
  );
  const rows = accountIds && (await queryContext<{ key: string }>(shop, 'order', text, [accountIds]));
  return rows?.map(({ key }) => key);
}

/**
 * Locks every table of each database that holds a context, as a restore or a long migration does. The locks belong to
 * sessions of this process, so they end with it at the latest.
 *
 * @returns the function that ends the locks
 */
export async function lockDatabase(
  state: StateFolder,
  primaries: readonly string[],
  context: DataContext,
): Promise<() => Promise<void>> {
  const databases = await databasesOn(state, primaries);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const sessions: Promise<void>[] = [];
  const lockOne = ({ port, name }: LocatedDatabase): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const hold = async (client: Client): Promise<void> => {
        const isLocked = await lockTables(client, schemaOf[context]);
        resolve(isLocked);
        if (isLocked) await released;
      };
      sessions.push(asSuperuser(state, port, hold, name).catch(reject));
    });
  const end = async (): Promise<void> => {
    release();
    await Promise.all(sessions);
  };
  try {
    if ((await Promise.all(databases.map(lockOne))).includes(true)) return end;
    throw new Failure(`No database holds the context ${context}.`);
  } catch (error) {
    await end();
    throw error;
  }
}

async function lockTables(client: Client, schema: string): Promise<boolean> {
  const { rows } = await client.query<{ schema: string; name: string }>(
    `SELECT schemaname AS schema, format('%I.%I', schemaname, tablename) AS name FROM pg_tables
     WHERE schemaname NOT IN ('pg_catalog', 'information_schema')`,
  );
  if (!rows.some((row) => row.schema === schema)) return false;
  const tables = rows.map(({ name }) => name).join(', ');
  // Orders lock the tables in another sequence. A short wait and a new attempt end such a deadlock early.
  for (let attempt = 1; ; attempt++) {
    try {
      await client.query(
        `BEGIN; SET LOCAL lock_timeout = 100; LOCK TABLE ${tables} IN ACCESS EXCLUSIVE MODE`,
      );
      return true;
    } catch (error) {
      if (attempt === maxLockAttempts) throw error;
      await client.query('ROLLBACK');
    }
  }
}
