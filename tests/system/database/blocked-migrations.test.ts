/** Tests what happens when other sessions' locks block the schema migration of a service that a user has added. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { pino } from 'pino';
import { migrate, projectRoot } from '#database/postgres/migrations.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(120_000);

const postgres = newPostgresForTest();
afterAll(() => postgres.remove());

let config, folder, holder, logged;
const logger = pino({}, { write: (line) => logged.push(JSON.parse(line)) });
const add = (name, text) => writeFileSync(path.join(folder, `${name}.sql`), text);
const start = () => migrate(config, 'shipping', path.relative(projectRoot, folder), logger);
const applied = async () =>
  (await holder.query('SELECT name FROM shipping.migrations ORDER BY id')).rows.map(({ name }) => name);
const blockedBy = (text) =>
  waitUntil(`the log names ${text}`, 60_000, async () => logged.find(({ msg }) => msg.includes(text)));

beforeEach(async () => {
  config = await postgres.create('shipping');
  folder = newTempFolder();
  logged = [];
  add('0001_table', 'CREATE TABLE shipments AS SELECT 1 AS id');
  await start();
  holder = new pg.Client({ connectionString: config.connectionString, application_name: 'pg_dump' });
  await holder.connect();
});
afterEach(async () => {
  await holder.end();
});

it.each([
  ['an ordinary migration', ''],
  ['a migration that lifts its lock timeout', 'SET lock_timeout = 0;'],
])('%s lets other statements pass, names its blocker, and retries', async (_, prefix) => {
  await holder.query('BEGIN; SELECT FROM shipping.shipments');
  add('0002_column', `${prefix} ALTER TABLE shipments ADD COLUMN carrier text`);
  const migration = start();
  await waitUntil('the migration waits for the lock', 60_000, async () => {
    const waits = `SELECT FROM pg_locks WHERE relation = 'shipping.shipments'::regclass AND NOT granted`;
    return (await holder.query(waits)).rows[0];
  });
  // This INSERT queues behind the migration's lock request. If the migration waited for its lock indefinitely, the
  // INSERT would be blocked until the session `holder` commits.
  await postgres.connect(config).command('insert', 'INSERT INTO shipping.shipments VALUES (2)');

  const { msg } = await blockedBy(`session ${holder.processID}`);
  expect(msg).toMatch(
    /^The migration of shipping waits for a lock on shipping.shipments, held by session \d+ \(role shipping_\w+, pg_dump, /,
  );
  // The blocked migration must not delay the migration of another schema in the same database.
  await migrate(config, 'account', 'services/account/adapters/migrations', silent);
  await waitUntil('a second attempt', 60_000, async () =>
    logged.find(({ retryInMs }) => retryInMs === 2_000),
  );
  await holder.query('COMMIT');
  await migration;
  expect(await applied()).toEqual(['0001_table', '0002_column']);
});

it('each statement of a migration has a lock timeout of at most half a second', async () => {
  add(
    '0002_timeout',
    `CREATE TABLE seen AS SELECT current_setting('lock_timeout')::interval <= '500 ms' AND current_setting('lock_timeout') <> '0' AS is_short`,
  );
  await start();
  expect((await holder.query('TABLE shipping.seen')).rows).toEqual([{ is_short: true }]);
});

it.each([
  ['table', 'ALTER TABLE shipments ADD COLUMN carrier text'],
  ['row', 'UPDATE shipments SET id = 3'],
])('a migration names the prepared transaction that locks a %s', async (kind, text) => {
  const gid = `holds-${kind}`;
  await holder.query(`BEGIN; UPDATE shipping.shipments SET id = 2; PREPARE TRANSACTION '${gid}'`);
  add('0002_change', text);
  const migration = start();
  try {
    await blockedBy(`held by the prepared transaction '${gid}'.`);
  } finally {
    await holder.query(`COMMIT PREPARED '${gid}'`);
  }
  await migration;
  expect(await applied()).toEqual(['0001_table', '0002_change']);
});

it('a migration with an error is not retried', async () => {
  add('0002_wrong', 'ALTER TABLE nothing ADD COLUMN carrier text');
  await expect(start()).rejects.toThrow('"nothing" does not exist');
});

it('migrations continue after an earlier release has recorded them in a time zone east of UTC', async () => {
  await holder.query(`UPDATE shipping.migrations SET run_on = run_on + interval '8 hours'`);
  for (const name of ['0002_next', '0003_last']) {
    add(name, 'SELECT 1');
    await start();
  }
  expect(await applied()).toEqual(['0001_table', '0002_next', '0003_last']);
});
