import { setTimeout as delay } from 'node:timers/promises';
import type pg from 'pg';
import { withClient } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { urlOf, type Plan } from './plan.js';

const connectTimeoutMs = 5_000;
/** Longer than a failover, and than a NetworkPolicy needs to admit a new pod. */
const maxSearchMs = 60_000;
const searchIntervalMs = 500;

/** HOST:PORT of the server that accepts writes. Replicas and a primary without its lease are read-only. */
export async function findPrimary(plan: Plan): Promise<string> {
  const deadlineMs = performance.now() + maxSearchMs;
  const role = plan.create.length > 0 ? 'postgres' : plan.to.account[0];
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

export async function hasRow(client: pg.Client, query: string, ...values: string[]): Promise<boolean> {
  return (await client.query(query, values)).rows.length > 0;
}

export function sessionOptions(url: string): pg.ClientConfig {
  return { ...connectionOptions(url), connectionTimeoutMillis: connectTimeoutMs };
}

export function withSession<Result>(
  url: string,
  work: (client: pg.Client) => Promise<Result>,
): Promise<Result> {
  return withClient(sessionOptions(url), work);
}
