/** Finds the reasons to keep databases and clusters, and changes nothing. The clusters' primaries must be running. */
import { waitFor } from '#client/wait-for.js';
import { findMissingRows } from '#database/evolve/missing-rows.js';
import { describeObject, listObjects } from '#database/evolve/schema-objects.js';
import { writeBlockedAs } from '#database/evolve/write-block.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { serverOf, type GuardedDatabases } from './guarded-databases.js';

/** How long to wait for a database's sessions to end. The sessions of a process that has just stopped can linger. */
const sessionEndTimeoutMs = 3_000;

/** SQL fragment that selects the sessions of clients and of logical replication, except the launcher's own sessions. */
const otherSessions = `
  FROM pg_stat_activity
  WHERE backend_type IN ('client backend', 'walsender') AND application_name <> current_setting('application_name')`;

/** The tables that Tristate creates for database failover. They are no reason to keep a cluster. */
const failoverTables = ['public.lease', 'public.epochs', 'tristate.epochs'];

/**
 * Lists the cluster-wide objects and the sessions that would be lost with a cluster. Tristate's own roles are excluded.
 * Releases up to 0.4 kept no list of the roles of dropped databases, so these roles are recognized by their built-in
 * names, or by their password hashes: only `createRole` hashes with a single iteration.
 */
const clusterContents = `
  SELECT 'database ' || datname AS found FROM pg_database WHERE datname <> ALL ($1)
  UNION ALL SELECT 'role ' || rolname FROM pg_authid
    WHERE rolname <> ALL ($2) AND rolname !~ '^(pg_.*|shop(_account|_inventory|_order)?|account|inventory|orders|coordinator)(_\\d)?$'
      AND NOT starts_with(coalesce(rolpassword, ''), 'SCRAM-SHA-256$1:')
  UNION ALL SELECT 'tablespace ' || spcname FROM pg_tablespace WHERE spcname !~ '^pg_'
  UNION ALL SELECT 'replication slot ' || slot_name FROM pg_replication_slots WHERE slot_name !~ 'postgres_\\d+$'
  UNION ALL SELECT format('prepared transaction %L', gid) FROM pg_prepared_xacts
  UNION ALL SELECT 'session ' || pid ${otherSessions} AND datname IS NOT NULL`;

/** The reasons to keep one database. All lists are empty if nothing speaks against dropping it. */
export interface InspectedDatabase {
  readonly name: string;
  /** True if this database was not created by Tristate. */
  readonly isForeign: boolean;
  /** The services of the running stage that are configured to use this database. */
  readonly services: readonly string[];
  /** Open sessions and prepared transactions. Not read if a service uses the database. */
  readonly sessions: readonly string[];
  /** The tables that have rows and do not belong to the shop, each as `TABLE in DATABASE`. */
  readonly otherRows: readonly string[];
  /** Objects that the user has created, for example `view public.sales in shop`. */
  readonly ownObjects: readonly string[];
}

export interface Inspection {
  /** Customer data in the shop's tables that exists in no other database. If there is any, no database is dropped. */
  readonly uniqueData: readonly string[];
  /** The requested databases that exist. */
  readonly databases: readonly InspectedDatabase[];
}

/**
 * Inspects the named databases for reasons to keep them.
 * @param acceptsMoved concerns a database that `evolve` has copied and then made read-only. If true, its rows do not
 *   count as unique data if a writable database has them too. The primaries of all other databases must then be
 *   running.
 */
export async function inspectDatabases(
  databases: GuardedDatabases,
  names: readonly string[],
  acceptsMoved = false,
): Promise<Inspection> {
  const existing = await databases.existing(names);
  const used = await databases.findUsedTables(existing);
  const [copies, sources] = await databases.use(async (connections) => [
    await writeBlockedAs(connections, 'target', existing),
    await writeBlockedAs(connections, 'source', existing),
  ]);
  const moved = acceptsMoved ? sources : [];
  const inspected: InspectedDatabase[] = [];
  for (const name of existing) {
    const services = databases.servicesOf(name);
    inspected.push({
      name,
      isForeign: !(await isCreatedByTristate(databases, name, sources.includes(name))),
      services,
      sessions: services.length > 0 ? [] : await findSessions(databases, name),
      otherRows: used.filter((one) => one.database === name && !one.isOfShop).map((one) => one.description),
      ownObjects: await databases.findOwnObjects([name]),
    });
  }
  // `copies` are the databases into which `evolve` is still copying. Their shop tables contain only copied rows,
  // because `evolve` blocks all other writes to these tables. So these rows are not unique data. Writes to other tables
  // are not blocked, and `otherRows` reports those tables.
  const written = used.filter((one) => one.isOfShop && ![...copies, ...moved].includes(one.database));
  const uniqueData = [...written.map((one) => one.description), ...(await findUnmoved(databases, moved))];
  return { uniqueData, databases: inspected };
}

/**
 * True if the database has the three properties that every release of Tristate gives it: a password file, an owner role
 * with the database's name, and revoked privileges of PUBLIC. A restore from a dump loses the third property, so a
 * database that `evolve` has made read-only (`isWriteBlocked`) needs only the first two.
 */
async function isCreatedByTristate(
  databases: GuardedDatabases,
  name: string,
  isWriteBlocked: boolean,
): Promise<boolean> {
  const text = `SELECT FROM pg_database WHERE datname = $1 AND pg_get_userbyid(datdba) = $1 AND (datacl IS NOT NULL OR $2)`;
  return (
    databases.known.includes(name) && (await databases.query(name, text, [name, isWriteBlocked])).length > 0
  );
}

async function findSessions(databases: GuardedDatabases, name: string): Promise<string[]> {
  const text = `
    SELECT format('session %s (%s) in %s', pid, concat_ws(', ', nullif(application_name, ''), 'user ' || usename), datname) AS found
      ${otherSessions} AND datname = $1
    UNION ALL SELECT format('prepared transaction %L in %s', gid, database) FROM pg_prepared_xacts WHERE database = $1`;
  let rows: { found: string }[] = [];
  const haveEnded = async (): Promise<boolean> => {
    rows = await databases.query(name, text, [name]);
    return rows.length === 0;
  };
  await waitFor(haveEnded, { timeoutMs: sessionEndTimeoutMs });
  return rows.map(({ found }) => found);
}

/** Describes the rows of the read-only source databases that are missing from all writable databases. */
async function findUnmoved(databases: GuardedDatabases, sources: readonly string[]): Promise<string[]> {
  if (sources.length === 0) return [];
  const all = await databases.existing(databases.stored);
  return databases.use(async (connections) => {
    const blocked = [
      ...(await writeBlockedAs(connections, 'source', all)),
      ...(await writeBlockedAs(connections, 'target', all)),
    ];
    const open = all.filter((name) => !blocked.includes(name));
    return findMissingRows(connections, sources, open);
  });
}

/**
 * Lists what a cluster contains that a newly created cluster does not, for example `database reports` or `table
 * public.notes in postgres`.
 * @param leaving databases that do not count, because they would be dropped first
 */
export function inspectCluster(
  databases: GuardedDatabases,
  cluster: string,
  leaving: readonly string[] = [],
): Promise<string[]> {
  const server = serverOf(cluster);
  const builtIn = ['postgres', 'template1', clusterDatabase];
  return databases.use(async (connections) => {
    const values = [
      ['template0', ...builtIn, ...leaving],
      [...databases.known, cluster.replaceAll('-', '_')],
    ];
    const rows = await connections.query<{ found: string }>(server, clusterContents, values);
    const found = rows.map((row) => row.found);
    const present = 'SELECT datname FROM pg_database WHERE datname = ANY ($1) ORDER BY 1';
    for (const { datname } of await connections.query<{ datname: string }>(server, present, [builtIn])) {
      const objects = await listObjects(connections, serverOf(cluster, datname));
      const own = objects.filter(
        ({ name, parent }) =>
          parent === null && !(datname === clusterDatabase && failoverTables.includes(name)),
      );
      found.push(...own.map((one) => `${describeObject(one)} in ${datname}`));
    }
    return found;
  });
}
