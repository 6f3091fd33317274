import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { withClient } from '#database/postgres/connect.js';
import { connectionOptions } from '#database/postgres/connection-options.js';
import { assignments, hostileDefaults } from '../integration/hostile-postgres.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

jest.setTimeout(60_000);

const postgres = newPostgresForTest();
afterAll(() => postgres.remove());

const query = (config, text, session = {}) =>
  withClient({ ...connectionOptions(config.connectionString), ...session }, (client) => client.query(text));

async function databaseWith(defaults, owner = 'DATABASE') {
  const config = await postgres.create('defaults');
  const { database } = connectionOptions(config.connectionString);
  const statements = assignments(defaults).map((set) => `ALTER ${owner} ${database} ${set}`);
  await query(config, statements.join(';'));
  return config;
}

const allSettings = { name: 'settings', text: 'SELECT name, setting FROM pg_settings ORDER BY name' };
const show = async (config, name, session) =>
  (await query(config, `SELECT setting, source FROM pg_settings WHERE name = '${name}'`, session)).rows[0];

describe.each(['DATABASE', 'ROLE'])('the defaults of a %s', (owner) => {
  it('change no setting of a pool or a single connection, except for the schemas that they add', async () => {
    const { server, database, role } = hostileDefaults;
    const read = async (config) => [
      ...(await postgres.connect(config).run(allSettings, [])),
      ...(await query(config, allSettings.text)).rows,
    ];
    const usual = await read(await postgres.create('usual'));
    const found = await read(await databaseWith({ ...server, ...database, ...role }, owner));
    const path = { name: 'search_path', setting: 'nowhere, "$user", public' };
    expect(found).toEqual(usual.map((row) => (row.name === path.name ? path : row)));
  });
});

describe('synchronous_commit', () => {
  it.each([
    ['off', 'on'],
    ['local', 'on'],
    ['remote_write', 'on'],
    ['remote_apply', 'remote_apply'],
  ])('with the default %s is %s on a stand-alone server', async (inherited, setting) => {
    const config = await databaseWith({ synchronous_commit: inherited });
    expect(await show(config, 'synchronous_commit')).toEqual({ setting, source: 'session' });
  });

  it('follows the database failover in a cluster, or is strong enough for each of its modes', async () => {
    const member = { server: 'cluster-member' };
    const usual = await show(await postgres.create('usual'), 'synchronous_commit', member);
    expect(usual).toEqual({ setting: 'on', source: 'default' });
    for (const inherited of ['off', 'on']) {
      const config = await databaseWith({ synchronous_commit: inherited });
      expect(await show(config, 'synchronous_commit', member)).toHaveProperty('setting', 'remote_apply');
    }
  });

  it('keeps the value that the caller has chosen, and an observer sees the inherited value', async () => {
    const config = await databaseWith({ synchronous_commit: 'off' });
    const own = { settings: { synchronous_commit: 'local' } };
    expect(await show(config, 'synchronous_commit', own)).toHaveProperty('setting', 'local');
    expect(await show(config, 'synchronous_commit', { isObserver: true })).toHaveProperty('setting', 'off');
  });
});

it('a transaction has no time limit, in the versions of PostgreSQL that have one', async () => {
  const config = await postgres.create('limit');
  const hasSetting = (await show(config, 'transaction_timeout')) !== undefined;
  if (hasSetting) await query(config, `ALTER ROLE CURRENT_USER SET transaction_timeout = '1h'`);
  expect((await show(config, 'transaction_timeout'))?.setting).toBe(hasSetting ? '0' : undefined);
});

it('a session follows the read-only setting of its server', async () => {
  expect(await show(await postgres.create('usual'), 'default_transaction_read_only')).toEqual({
    setting: 'off',
    source: 'default',
  });
});

it("the schemas of a role's search_path stay visible, and replace no built-in function", async () => {
  const config = await postgres.create('path');
  await query(
    config,
    `CREATE SCHEMA "Own, schema"; CREATE SCHEMA AUTHORIZATION CURRENT_USER;
     CREATE TABLE in_schema_of_role AS SELECT 1 AS first;
     CREATE TABLE "Own, schema".in_path AS SELECT 2 AS second;
     CREATE FUNCTION "Own, schema".lower(text) RETURNS text LANGUAGE sql RETURN 'replaced';
     ALTER ROLE CURRENT_USER SET search_path = "Own, schema", pg_catalog`,
  );
  const text = `SELECT *, lower('A') FROM in_schema_of_role, in_path`;
  expect((await query(config, text)).rows).toEqual([{ first: 1, second: 2, lower: 'a' }]);
  await query(config, `ALTER ROLE CURRENT_USER SET search_path = ''`);
  expect((await query(config, 'TABLE in_schema_of_role')).rows).toEqual([{ first: 1 }]);
});
