import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { withClient } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { passwordFileOf, urlOf, type Plan } from './plan.js';

const connectTimeoutMs = 5_000;
/** Longer than a failover, and than a NetworkPolicy needs to admit a new pod. */
const maxSearchMs = 60_000;
const searchIntervalMs = 500;
/** The wait for a replica to learn of a changed role. A replica that lags more gets no reads. */
const maxReplayMs = 10_000;

/** HOST:PORT of the server that accepts writes. Replicas and a primary without its lease are read-only. */
export async function findPrimary(plan: Plan): Promise<string> {
  const deadlineMs = performance.now() + maxSearchMs;
  const role = plan.create.length > 0 ? 'postgres' : plan.from.account[0];
  const requireWritable = (server: string): Promise<string> =>
    withSession(urlOf(plan, server, role), async (client) => {
      if (await hasRow(client, `SELECT WHERE current_setting('transaction_read_only') = 'off'`))
        return server;
      throw new Error('is read-only');
    }).catch((error: Error) => Promise.reject(new Error(`${server}: ${error.message}`)));
  for (;;) {
    try {
      return await Promise.any(plan.servers.map(requireWritable));
    } catch (error) {
      const reasons = ((error as AggregateError).errors as Error[]).map(({ message }) => message).join('; ');
      if (performance.now() > deadlineMs)
        throw new Error(`No PostgreSQL server accepts writes, so nothing was copied. ${reasons}`, {
          cause: error,
        });
    }
    await delay(searchIntervalMs);
  }
}

/**
 * Creates the roles and databases of the new stage, as charts/tristate/files/postgres-server.sh does. That script learns
 * of them only after the upgrade, and up to two minutes late.
 */
export async function createDatabases(plan: Plan, primary: string): Promise<void> {
  if (plan.create.length === 0) return;
  await withSession(urlOf(plan, primary, 'postgres'), async (client) => {
    const hasDatabase = (name: string): Promise<boolean> =>
      hasRow(client, 'SELECT FROM pg_database WHERE datname = $1', name);
    for (const name of plan.create) {
      const quoted = pg.escapeIdentifier(name);
      const password = pg.escapeLiteral(readFileSync(passwordFileOf(plan, name), 'utf8').trim());
      // A role from a failed upgrade has a password that Helm has not stored.
      const verb = (await hasRow(client, 'SELECT FROM pg_roles WHERE rolname = $1', name))
        ? 'ALTER'
        : 'CREATE';
      await client.query(`${verb} ROLE ${quoted} LOGIN PASSWORD ${password}`);
      if (!(await hasDatabase(name))) await client.query(`CREATE DATABASE ${quoted} OWNER ${quoted}`);
      await client.query(`REVOKE ALL ON DATABASE ${quoted} FROM PUBLIC`);
      if (await hasDatabase('cluster')) await client.query(`GRANT CONNECT ON DATABASE cluster TO ${quoted}`);
    }
  });
}

/** Lets the roles of the former databases log in, which an earlier run may have forbidden. */
export async function admitFormerStage(plan: Plan, primary: string): Promise<void> {
  await alterFormerRoles(plan, primary, 'LOGIN');
}

/**
 * Ends the sessions of the former stage, and forbids new ones. Its pods run until Kubernetes has replaced them, and would
 * answer from data that lacks the new stage's orders. After a rollback, postgres-server.sh lets their roles log in again.
 */
export async function shutOutFormerStage(plan: Plan, primary: string): Promise<void> {
  const roles = await alterFormerRoles(plan, primary, 'NOLOGIN');
  if (roles.length === 0) return;
  const ofRoles = 'ANY ($1::text[])';
  const endSessions = async (client: pg.Client): Promise<void> => {
    const deadlineMs = performance.now() + maxReplayMs;
    const mayLogIn = `SELECT FROM pg_roles WHERE rolcanlogin AND rolname = ${ofRoles}`;
    while ((await client.query(mayLogIn, [roles])).rows.length > 0 && performance.now() < deadlineMs)
      await delay(searchIntervalMs);
    await client.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ${ofRoles}`, [
      roles,
    ]);
  };
  await withSession(urlOf(plan, primary, 'postgres'), endSessions);
  // A server that is down, or that this upgrade adds, has no sessions.
  const others = plan.servers.filter((server) => server !== primary);
  await Promise.allSettled(others.map((server) => withSession(urlOf(plan, server, 'postgres'), endSessions)));
}

/** Returns the roles. There are none on an external server, where the Job may not change roles. */
async function alterFormerRoles(plan: Plan, primary: string, option: 'LOGIN' | 'NOLOGIN'): Promise<string[]> {
  if (plan.create.length === 0) return [];
  const roles = [...new Set(Object.values(plan.from).flat())].filter((name) => !plan.create.includes(name));
  await withSession(urlOf(plan, primary, 'postgres'), async (client) => {
    for (const role of roles) await client.query(`ALTER ROLE ${pg.escapeIdentifier(role)} ${option}`);
  });
  return roles;
}

async function hasRow(client: pg.Client, query: string, ...values: string[]): Promise<boolean> {
  return (await client.query(query, values)).rows.length > 0;
}

function withSession<Result>(url: string, work: (client: pg.Client) => Promise<Result>): Promise<Result> {
  return withClient({ ...connectionOptions(url), connectionTimeoutMillis: connectTimeoutMs }, work);
}
