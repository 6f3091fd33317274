import { afterAll, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { pino } from 'pino';
import { migrate } from '#database/postgres/migrations.js';
import { advisoryLock } from '#database/postgres/schema-change.js';
import { waitUntil } from '../e2e/wait-until.js';
import { MovingAddress } from '../integration/moving-address.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

jest.setTimeout(120_000);

const postgres = newPostgresForTest();
afterAll(() => postgres.remove());

const start = (connectionString: string): Promise<void> =>
  migrate(
    { connectionString },
    'inventory',
    'services/inventory/adapters/migrations',
    pino({ level: 'silent' }),
  );

it('an instance starts although the holder of the migration lock has vanished', async () => {
  const { connectionString } = await postgres.create('vanished');
  const url = new URL(connectionString);
  const address = new MovingAddress(Number(url.port));
  url.port = String(await address.listen());
  const client = new pg.Client({ connectionString });
  await client.connect();
  await client.query('SELECT pg_advisory_lock($1)', [advisoryLock]);
  const vanished = start(url.href).catch((error: unknown) => error);
  try {
    await waitUntil('the first instance waits for the lock', 30_000, async () => {
      const { rows } = await client.query(
        `SELECT FROM pg_locks JOIN pg_database ON oid = database
         WHERE locktype = 'advisory' AND NOT granted AND datname = current_database()`,
      );
      return rows.length === 1 || undefined;
    });
    address.silence();
    await client.query('SELECT pg_advisory_unlock($1)', [advisoryLock]);

    await start(connectionString);
    expect((await client.query('SELECT FROM inventory.products')).rowCount).toBeGreaterThan(0);
  } finally {
    address.close();
    await client.end();
  }
  expect(await vanished).toHaveProperty('message', expect.stringMatching(/terminated|ECONNRESET/));
});
