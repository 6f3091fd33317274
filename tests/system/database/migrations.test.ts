import { readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Writable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { pino } from 'pino';
import { migrate, projectRoot } from '#database/postgres/migrations.js';
import { Schemas } from '#service-kit/process/schemas.js';
import { waitUntil } from '../e2e/wait-until.js';
import {
  migrateParticipant,
  newPostgresForTest,
  type PostgresForTest,
} from '../integration/postgres-for-test.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

describe('migrations', () => {
  let postgres: PostgresForTest;
  beforeAll(async () => {
    postgres = newPostgresForTest();
  });
  afterAll(() => postgres.remove());

  it('are read as editors save them, and an error names its file', async () => {
    const [config, folder] = [await postgres.create('saved'), newTempFolder()];
    const run = () => migrate(config, 'saved', folder, pino({ level: 'silent' }));
    writeFileSync(
      join(folder, '0001_a.sql'),
      '\uFEFFCREATE TABLE saved.a ();\r\n-- Down Migration\r\nDROP TABLE saved.a;',
    );
    writeFileSync(
      join(folder, '0002_b.sql'),
      '\uFEFF-- Up Migration\r\nALTER TABLE saved.a ADD b int;',
      'utf16le',
    );
    await run();
    writeFileSync(join(folder, '0003_c.sql'), 'ALTER TABLE saved.a ADD b int;');
    await expect(run()).rejects.toThrow(/0003_c\.sql: column "b" of relation "a" already exists/);
  });

  it('run once when four instances start at the same time', async () => {
    const config = await postgres.create('inventory');
    const said: string[] = [];
    const logger = pino(
      new Writable({
        write: (line: Buffer, _encoding, done) => {
          said.push(line.toString());
          done();
        },
      }),
    );
    const start = (): Promise<void> =>
      migrate(config, 'inventory', 'services/inventory/adapters/migrations', logger);
    await Promise.all([start(), start(), start(), start()]);
    await start();
    expect(said.filter((line) => line.includes('schema migrated'))).toHaveLength(1);

    const client = new pg.Client({ connectionString: config.connectionString });
    await client.connect();
    const { rows: migrations } = await client.query<{ name: string }>(
      'SELECT name FROM inventory.migrations ORDER BY name',
    );
    const { rows: rare } = await client.query(
      `SELECT available FROM inventory.products WHERE sku = 'RARE-3'`,
    );
    await client.end();
    const files = readdirSync('services/inventory/adapters/migrations');
    expect(migrations.map(({ name }) => `${name}.sql`)).toEqual(files.sort());
    expect(rare).toEqual([{ available: 3 }]);
  });

  it('run again in a new epoch if the promoted replica lacks them', async () => {
    const database = await postgres.open('promoted', []);
    const directory = 'tests/system/crash/combinations/notes/migrations';
    const onEpoch = jest.spyOn(database.members, 'onEpoch');
    await new Schemas(database, [{ schema: 'notes', directory }], pino({ level: 'silent' })).bringUpToDate();
    const applied = { name: 'applied', text: 'SELECT name FROM notes.migrations' };
    const before = await database.run(applied, []);
    const emptyTable =
      'CREATE TABLE notes.migrations (id serial PRIMARY KEY, name varchar(255), run_on timestamp)';
    await database.command('lose', `DROP SCHEMA notes CASCADE; CREATE SCHEMA notes; ${emptyTable}`);
    for (const [listener] of onEpoch.mock.calls) listener(2);
    await waitUntil('the migration', 30_000, async () => (await database.run(applied, []))[0]);
    expect(await database.run(applied, [])).toEqual(before);
  });

  it('run again after the server has lost its data, and the process is not ready until then', async () => {
    const database = await postgres.open('emptied', ['inventory']);
    const directory = 'services/inventory/adapters/migrations';
    const schemas = new Schemas(database, [{ schema: 'inventory', directory }], pino({ level: 'silent' }));
    await schemas.bringUpToDate();
    await expect(schemas.check()).resolves.toBeUndefined();
    const products = { name: 'products', text: 'SELECT count(*) AS count FROM inventory.products' };
    const [before] = await database.run<{ count: number }>(products, []);

    await database.command('lose', 'DROP SCHEMA inventory CASCADE');
    await expect(database.run(products, [])).rejects.toMatchObject({ code: 'no-primary' });
    await expect(schemas.check()).rejects.toMatchObject({ code: 'upstream-unavailable' });
    const isReady = (): Promise<true | undefined> =>
      schemas.check().then(
        () => true as const,
        () => undefined,
      );
    await waitUntil('the process is ready again', 30_000, isReady, () => '');
    expect(await database.run(products, [])).toEqual([before]);
  });

  it('add the initiators of branches to the tables of a release, also while a prepared transaction locks them', async () => {
    const database = await postgres.open('released', ['account']);
    await database.command(
      'release',
      `DROP TABLE account.branch_initiators;
       DELETE FROM account.participant_migrations WHERE name <> '0001_participant';
       INSERT INTO account.transfers (id, from_account_id, to_account_id, amount_minor, idempotency_key, asked_protocol, protocol)
       VALUES (gen_random_uuid(), gen_random_uuid(), gen_random_uuid(), 30, 'K', '2pc', '2pc')`,
    );
    const read = (table: string) => database.run({ name: table, text: `SELECT * FROM account.${table}` }, []);
    const before = await read('transfers');
    const tables = ['accounts', 'transfers', 'entries', 'fence', 'branches'].map((name) => `account.${name}`);
    await database.command(
      'crash',
      `BEGIN; LOCK ${tables.join()} IN ROW EXCLUSIVE MODE; PREPARE TRANSACTION 'released'`,
    );
    try {
      await migrateParticipant(database, 'account', 'services/account/adapters/migrations');
    } finally {
      await database.command('end', `ROLLBACK PREPARED 'released'`);
    }
    expect([await read('transfers'), await read('branch_initiators')]).toEqual([before, []]);
  });

  it('wait until a new file has a statement', async () => {
    const config = await postgres.create('cats');
    const folder = newTempFolder();
    const start = () => migrate(config, 'cats', relative(projectRoot, folder), pino({ level: 'silent' }));
    writeFileSync(join(folder, '0001_note.sql'), '-- Nothing is left to do here.\n');
    writeFileSync(join(folder, '0002_cats.sql'), 'CREATE TABLE cats ();');
    for (const text of ['', '-- Up Migration\n', 'CREATE TABLE owners ();']) {
      writeFileSync(join(folder, '0003_owners.sql'), text);
      await start();
    }
    const text = 'SELECT name, (SELECT count(*) FROM cats.owners) FROM cats.migrations ORDER BY id';
    const rows = await postgres.connect(config).run({ name: 'applied', text }, []);
    expect(rows.map(({ name }) => name)).toEqual(['0001_note', '0002_cats', '0003_owners']);
  });

  it('stop the start of a service if they fail', async () => {
    const config = await postgres.create('broken');
    const logger = pino({ level: 'silent' });
    await expect(migrate(config, 'broken', 'services/no-such-folder', logger)).rejects.toThrow();
  });
});
