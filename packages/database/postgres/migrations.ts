import { readdir } from 'node:fs/promises';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import pg from 'pg';
import type { Logger } from 'pino';
import { connectionOptions } from './connection-options.js';

/** An arbitrary number. All instances must use the same one. */
export const advisoryLock = 7_415_000;

const connectTimeoutMs = 5_000;
/** Timeout for one migration, and for the lock. A paused server never responds. */
const stepTimeoutMs = 60_000;
/**
 * A process that is paused, or whose machine has vanished, does not close its session. Its lock would keep all other
 * instances from starting, so the server ends the session when it has been idle for this long.
 */
const idleTimeoutMs = 30_000;

/** dist/packages/database/postgres is four folders below the project. */
export const projectRoot = fileURLToPath(new URL('../../../../', import.meta.url));

/**
 * Applies the SQL files of `directory` (relative to the project) to `schema`. Instances that start at the
 * same time take an advisory lock: one migrates, and the others find nothing left to do.
 *
 * @param table records the applied files, in `schema`. Each directory of a schema needs its own.
 */
export async function migrate(
  server: { readonly connectionString: string },
  schema: string,
  directory: string,
  logger: Logger,
  table = 'migrations',
): Promise<void> {
  const client = new pg.Client({
    ...connectionOptions(server.connectionString),
    connectionTimeoutMillis: connectTimeoutMs,
    query_timeout: stepTimeoutMs,
  });
  // The query reports a broken connection too. Without a listener, the process would end.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.query(
      `SET idle_session_timeout = ${idleTimeoutMs}; SET idle_in_transaction_session_timeout = ${idleTimeoutMs}`,
    );
    await client.query('SELECT pg_advisory_lock($1)', [advisoryLock]);
    if (await isUpToDate(client, `${schema}.${table}`, directory)) return;
    // Loading takes 0.3 s, and most starts have nothing to migrate.
    const { runner } = await import('node-pg-migrate');
    const applied = await runner({
      dbClient: client,
      dir: `${projectRoot}${directory}`,
      direction: 'up',
      migrationsTable: table,
      migrationsSchema: schema,
      createMigrationsSchema: true,
      schema,
      createSchema: true,
      noLock: true,
      log: () => undefined,
    });
    if (applied.length > 0)
      logger.info({ schema, migrations: applied.map(({ name }) => name) }, 'schema migrated');
  } finally {
    await client.end();
  }
}

async function isUpToDate(client: pg.Client, table: string, directory: string): Promise<boolean> {
  const { rows: existing } = await client.query<{ found: string | null }>('SELECT to_regclass($1) AS found', [
    table,
  ]);
  if ((existing[0]?.found ?? null) === null) return false;
  const { rows } = await client.query<{ name: string }>(`SELECT name FROM ${table}`);
  const applied = new Set(rows.map(({ name }) => name));
  const files = await readdir(`${projectRoot}${directory}`);
  return files.every((file) => applied.has(basename(file, '.sql')));
}
