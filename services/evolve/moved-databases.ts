/**
 * A database whose data has moved is closed: its owner loses the privilege CONNECT. A rollback of Helm or Argo CD runs no
 * check of the chart, so this guard lives in the server. The postgres-server.sh of every release gives each listed role
 * LOGIN, but none grants CONNECT.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { passwordFileOf, urlOf, type Plan } from './plan.js';
import { withSession } from './primary.js';

/** charts/tristate/files/postgres-server.sh reads and writes the same comment. */
const closedComment = 'closed: its data has moved to a later stage';
/** The wait for a replica to learn of a closed database. A replica that lags more gets no reads. */
const maxReplayMs = 10_000;
const replayPollMs = 500;

/**
 * Ends the sessions of the former stage, and forbids new ones. Its pods run until Kubernetes has replaced them, and return
 * with a rollback. They would answer from data that lacks the new stage's orders.
 */
export async function shutOutFormerStage(plan: Plan, primary: string): Promise<void> {
  const names = formerDatabases(plan);
  if (names.length === 0) return;
  const close = (name: string): string => `
    REVOKE CONNECT ON DATABASE ${name} FROM ${name}, PUBLIC;
    COMMENT ON DATABASE ${name} IS '${closedComment}';`;
  await asSuperuser(plan, primary, (client) =>
    client.query(names.map(pg.escapeIdentifier).map(close).join('')),
  );
  const endSessions = async (client: pg.Client): Promise<void> => {
    const deadlineMs = performance.now() + maxReplayMs;
    while ((await findClosed(client, names)).length < names.length && performance.now() < deadlineMs)
      await delay(replayPollMs);
    await client.query('SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ANY ($1)', [
      names,
    ]);
  };
  await asSuperuser(plan, primary, endSessions);
  // A server that is down, or that this upgrade adds, has no sessions.
  const others = plan.servers.filter((server) => server !== primary);
  await Promise.allSettled(others.map((server) => asSuperuser(plan, server, endSessions)));
}

/**
 * Runs `work` with a connection string for each database, also for a former database that an earlier run has closed.
 * That database stays closed to its owner, because the pods of a rollback are waiting to get in.
 *
 * @throws Error if the data of the new stage has moved on too
 */
export async function withFormerDatabases<Result>(
  plan: Plan,
  primary: string,
  work: (urlOf: (database: string) => string) => Promise<Result>,
): Promise<Result> {
  if (plan.create.length === 0) return work((name) => urlOf(plan, primary, name));
  const closed = await asSuperuser(plan, primary, async (client) => {
    const movedOn = await findClosed(client, plan.create);
    if (movedOn.length > 0)
      throw new Error(
        `The data of stage ${plan.toStage} has moved on from ${movedOn.join(', ')} to a later stage. Upgrade to that stage.`,
      );
    const names = await findClosed(client, formerDatabases(plan));
    for (const name of names) await createDeputy(client, plan, name);
    return names;
  });
  try {
    return await work((name) => {
      if (!closed.includes(name)) return urlOf(plan, primary, name);
      const url = new URL(urlOf(plan, primary, 'postgres'));
      url.username = deputyOf(name);
      url.pathname = `/${name}`;
      return url.href;
    });
  } finally {
    await asSuperuser(plan, primary, async (client) => {
      for (const name of closed) await dropDeputy(client, name);
    });
  }
}

/** The role with which the Job enters a closed database. Its sessions act as the owner. */
const deputyOf = (database: string): string => `evolve-${database}`;

async function createDeputy(client: pg.Client, plan: Plan, database: string): Promise<void> {
  const [deputy, owner] = [deputyOf(database), database].map(pg.escapeIdentifier);
  const password = pg.escapeLiteral(readFileSync(passwordFileOf(plan, 'postgres'), 'utf8').trim());
  // An interrupted Job leaves the role behind.
  await dropDeputy(client, database);
  await client.query(`
    CREATE ROLE ${deputy} LOGIN PASSWORD ${password} IN ROLE ${owner};
    ALTER ROLE ${deputy} SET role = ${owner};
    GRANT CONNECT ON DATABASE ${owner} TO ${deputy}`);
}

async function dropDeputy(client: pg.Client, database: string): Promise<void> {
  const { rows } = await client.query('SELECT FROM pg_roles WHERE rolname = $1', [deputyOf(database)]);
  if (rows.length === 0) return;
  const [deputy, name] = [deputyOf(database), database].map(pg.escapeIdentifier);
  await client.query(`REVOKE CONNECT ON DATABASE ${name} FROM ${deputy}; DROP ROLE ${deputy}`);
}

/** Returns the databases that their owner cannot enter. The Job of 0.10.0 took LOGIN away instead of CONNECT. */
async function findClosed(client: pg.Client, names: readonly string[]): Promise<string[]> {
  const { rows } = await client.query<{ datname: string }>(
    `SELECT datname FROM pg_database JOIN pg_roles AS owner ON owner.oid = datdba
     WHERE datname = ANY ($1) AND NOT (rolcanlogin AND has_database_privilege(datdba, datname, 'CONNECT'))
     ORDER BY datname`,
    [names],
  );
  return rows.map(({ datname }) => datname);
}

/** Empty on an external server, where the Job has no superuser. */
function formerDatabases({ from, create }: Plan): string[] {
  if (create.length === 0) return [];
  return [...new Set(Object.values(from).flat())].filter((name) => !create.includes(name));
}

function asSuperuser<Result>(
  plan: Plan,
  server: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> {
  return withSession(urlOf(plan, server, 'postgres'), work);
}
