import { expect, it } from '@jest/globals';
import { withClient } from '#database/postgres/connect.js';
import { changeSchema } from '#database/postgres/schema-change.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newOwnPostgresForTest, silent } from './postgres-for-test.js';

it('a migration interrupts an autovacuum that would outlast all its attempts', async () => {
  const postgres = await newOwnPostgresForTest();
  try {
    const { connectionString } = await postgres.create('vacuumed');
    await withClient({ connectionString }, async (client) => {
      // The vacuum sleeps for at least 0.1 s at each of 4,500 pages.
      await client.query(`
        CREATE TABLE "Large" WITH (fillfactor = 10, autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1)
        AS SELECT generate_series(1, 100000) AS id`);
      await postgres.asSuperuser(async (superuser) => {
        await superuser.query('ALTER SYSTEM SET autovacuum_naptime = 1');
        await superuser.query('SELECT pg_reload_conf()');
      });
      const lock = `SELECT FROM pg_locks WHERE relation = '"Large"'::regclass AND mode = 'ShareUpdateExclusiveLock'`;
      await waitUntil('the autovacuum begins', 90_000, async () => (await client.query(lock)).rows[0]);

      const apply = (session) => session.query('ALTER TABLE "Large" ADD COLUMN carrier text');
      await changeSchema(
        { connectionString },
        { name: 'The change', isNeeded: async () => true, apply },
        silent,
      );
      expect((await client.query('SELECT carrier FROM "Large" LIMIT 1')).rows).toEqual([{ carrier: null }]);
    });
  } finally {
    await postgres.remove();
  }
}, 300_000);
