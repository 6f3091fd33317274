/**
 * A database whose data has moved is closed: its owner loses the privilege CONNECT. A rollback of Helm or Argo CD runs no
 * check of the chart, so this guard lives in the server. The postgres-server.sh of every release gives each listed role
 * LOGIN, but none grants CONNECT to such a database.
 */
import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { newClient } from '#database/postgres/connect.js';
import { urlOf, type Plan } from './plan.js';
import { sessionOptions } from './primary.js';

/** The comments of a closed database. charts/tristate/files/postgres-server.sh reads and writes them too. */
export const comments = {
  moved: 'closed: its data has moved to a later stage',
  waiting: 'closed: it waits for the data of another stage',
};
/** The wait for a replica to learn of a closed database. A replica that lags more gets no reads. */
const maxReplayMs = 10_000;
const replayPollMs = 500;

export function closeSql(database: string, comment: string): string {
  const name = pg.escapeIdentifier(database);
  return `
    REVOKE CONNECT ON DATABASE ${name} FROM ${name}, PUBLIC;
    COMMENT ON DATABASE ${name} IS ${pg.escapeLiteral(comment)}`;
}

/** Returns the comment of each of these databases that its owner cannot enter, by its name. */
export async function findClosed(client: pg.Client, names: readonly string[]): Promise<Map<string, string>> {
  const { rows } = await client.query<{ datname: string; comment: string | null }>(
    `SELECT datname, shobj_description(oid, 'pg_database') AS comment FROM pg_database
     WHERE datname = ANY ($1) AND NOT has_database_privilege(datdba, datname, 'CONNECT') ORDER BY datname`,
    [names],
  );
  return new Map(rows.map(({ datname, comment }) => [datname, comment ?? '']));
}

export function formerDatabases({ from, to, create }: Plan): string[] {
  const inUse = [...Object.values(to).flat(), ...create];
  return [...new Set(Object.values(from).flat())].filter((name) => !inUse.includes(name));
}

/**
 * Forbids new sessions in a database of the former stage, and ends its sessions on all servers. The pods of that stage run
 * until Kubernetes has replaced them, and return with a rollback. They would answer from data that lacks the new orders.
 *
 * @param role `postgres`, or the database's owner
 */
export async function shutOut(
  plan: Plan,
  primary: string,
  { database, role, comment }: { database: string; role: string; comment: string },
): Promise<void> {
  await using sessions = new AsyncDisposableStack();
  const connect = async (server: string): Promise<pg.Client> => {
    const client = newClient(sessionOptions(urlOf(plan, server, role)));
    await client.connect();
    return sessions.adopt(client, () => client.end());
  };
  const endSessions = async (client: pg.Client): Promise<void> => {
    const deadlineMs = performance.now() + maxReplayMs;
    while ((await findClosed(client, [database])).size === 0 && performance.now() < deadlineMs)
      await delay(replayPollMs);
    await client.query(
      'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1 AND pid <> pg_backend_pid()',
      [database],
    );
  };
  // The owner cannot connect afterwards. A server that is down, or that this upgrade adds, has no sessions.
  const onPrimary = await connect(primary);
  const others = await Promise.allSettled(plan.servers.filter((server) => server !== primary).map(connect));
  await onPrimary.query(closeSql(database, comment));
  await endSessions(onPrimary);
  // A further address can lead to the primary too, where that session has just ended.
  await Promise.allSettled(others.flatMap((other) => ('value' in other ? endSessions(other.value) : [])));
}
