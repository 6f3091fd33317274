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

async function hasRow(client: pg.Client, query: string, ...values: string[]): Promise<boolean> {
  return (await client.query(query, values)).rows.length > 0;
}

export function withSession<Result>(
  url: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> {
  return withClient({ ...connectionOptions(url), connectionTimeoutMillis: connectTimeoutMs }, work);
}
