import pg from 'pg';
import { asSuperuser, passwordOf, superuser } from '#launcher/postgres/roles.js';
import type { BenchShop } from './bench-shop.js';

/** Connections to the databases that have a schema: none if the stage lacks it, and several for shards. */
export type DatabasesOf = (schema: string) => readonly pg.Client[];

/** Lends `work` a connection of the superuser to each database of the shop. */
export async function withDatabases<Result>(
  { shop: { state }, postgresPort: port }: BenchShop,
  work: (databasesOf: DatabasesOf) => Promise<Result>,
): Promise<Result> {
  const { rows } = await asSuperuser(state, port, (client) =>
    client.query<{ database: string }>(
      'SELECT datname AS database FROM pg_database WHERE NOT datistemplate ORDER BY 1',
    ),
  );
  const server = { host: '127.0.0.1', port, user: superuser, password: passwordOf(state, superuser) };
  // A broken connection also rejects its query.
  const clients = rows.map(({ database }) =>
    new pg.Client({ ...server, database }).on('error', () => undefined),
  );
  try {
    const bySchema = new Map<string, pg.Client[]>();
    for (const client of clients) {
      await client.connect();
      const schemas = await client.query<{ name: string }>('SELECT nspname AS name FROM pg_namespace');
      for (const { name } of schemas.rows) bySchema.set(name, [...(bySchema.get(name) ?? []), client]);
    }
    return await work((schema) => bySchema.get(schema) ?? []);
  } finally {
    await Promise.all(clients.map((client) => client.end()));
  }
}
