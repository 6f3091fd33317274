// The Job that carries the data, beside the chart's own script, which runs only on Linux.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import pg from 'pg';
import { migrate, projectRoot } from '#database/postgres/migrations.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import { moveOnChartServers } from '#services/evolve/chart-servers.js';
import { monolithMigrations } from '#services/monolith/monolith.module.js';
import { itIf } from '../../support/run/it-if.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { waitUntil } from '../e2e/wait-until.js';
import { silent } from './postgres-for-test.js';
import { deadlineMs, ScriptForTest } from './script-for-test.js';

jest.setTimeout(180_000);

const isLinux = process.platform === 'linux';
const placeIn = (name) => ({ account: [name], inventory: [name], orders: [name] });
const refused = '42501';
let server, passwordFolder;

beforeEach(async () => {
  [server, passwordFolder] = [new ScriptForTest(), newTempFolder()];
  for (const role of ['postgres', 'former', 'later', 'last', 'added']) {
    server.setPassword(role, role);
    writeFileSync(join(passwordFolder, `${role}.password`), role);
  }
  server.listDatabases('former');
  await server.start();
  await server.says('has its roles');
});
afterEach(() => server?.remove());

const address = () => `127.0.0.1:${server.port}`;
const formerUrl = () => `postgres://former:former@${address()}/former`;
const logInFormer = () => server.logIn('former', 'former');
const planOf = (from, to) => ({
  from: placeIn(from),
  to: placeIn(to),
  toStage: 10,
  servers: [address()],
  create: [to],
  urlParameters: '',
  passwordFolder,
});

async function runJob(from = 'former', to = 'later', changes = {}) {
  const plan = JSON.stringify({ ...planOf(from, to), ...changes });
  const args = [join(projectRoot, 'dist/services/evolve/main.js'), plan];
  const { stdout, code = 0 } = await promisify(execFile)(process.execPath, args).catch((error) => error);
  return `${code} ${stdout}`;
}

/** Gives the server the list of another revision, as an upgrade or a rollback does. */
async function changeRevision(...names) {
  const count = () => server.output.split('has its roles').length;
  const before = count();
  server.listDatabases(...names);
  await waitUntil(
    'the roles',
    deadlineMs,
    () => count() > before || undefined,
    () => server.output,
  );
}

itIf(isLinux)('a rollback cannot read moved data, says why, and the upgrade can be repeated', async () => {
  const session = new pg.Client(formerUrl());
  const ended = new Promise((resolve) => session.on('error', resolve));
  await session.connect();
  expect(await runJob()).toMatch(/^0 .*"outcome":"copied"/s);
  expect(await ended).toMatchObject({ code: '57P01' });
  await changeRevision('later');

  await changeRevision('former');
  expect(await logInFormer()).toBe(refused);
  expect(server.output).toContain('keeps the database former closed');
  const start = () =>
    migrate({ connectionString: formerUrl() }, 'account', 'services/account/adapters/migrations', silent);
  await expect(untilReachable(start, silent)).rejects.toThrow('Upgrade to that stage again');

  // All that the script of 0.10.0 does for a listed database.
  server.ask(`ALTER ROLE former LOGIN PASSWORD 'former'; REVOKE ALL ON DATABASE former FROM PUBLIC`);
  expect(await logInFormer()).toBe(refused);

  // The pods of the rollback keep trying while the Job runs again.
  expect(await moveOnChartServers(planOf('former', 'later'), address(), logInFormer)).toBe(refused);
  expect(await runJob()).toMatch(/^0 .*"outcome":"already-done"/s);
  expect([await logInFormer(), await server.logIn('later', 'later')]).toEqual([refused, 'admitted']);
  expect(server.ask(`SELECT rolname FROM pg_roles WHERE rolname LIKE 'evolve%'`)).toBe('');

  expect(await runJob('later', 'last')).toMatch(/^0 /);
  expect(await runJob()).toMatch(/^1 .*has moved on from later/s);
  expect(await runJob('former', 'last')).toMatch(/^0 .*"outcome":"already-done"/s);
});

itIf(isLinux)('an operator can open moved data, until the shop leaves its stage again', async () => {
  await runJob();
  await changeRevision('later');
  server.ask('GRANT CONNECT ON DATABASE former TO former');
  await changeRevision('former');
  expect(await logInFormer()).toBe('admitted');
  await changeRevision('later');
  await changeRevision('former');
  expect(await logInFormer()).toBe(refused);
});

itIf(isLinux)(
  'the script closes data that the Job of 0.10.0 has moved, and no data that has stayed',
  async () => {
    await changeRevision('later');
    await changeRevision('former');
    expect(await logInFormer()).toBe('admitted');

    await runJob();
    await changeRevision('later');
    server.ask(
      'GRANT CONNECT ON DATABASE former TO former; COMMENT ON DATABASE former IS NULL; ALTER ROLE former NOLOGIN',
    );
    await changeRevision('former');
    expect(await logInFormer()).toBe(refused);
  },
);

/** Creates the tables as a process of the stage does, and a customer. */
async function openStage(name) {
  const connectionString = `postgres://${name}:${name}@${address()}/${name}`;
  for (const { schema, directory, table } of monolithMigrations)
    await migrate({ connectionString }, schema, directory, silent, table);
  server.ask(
    `INSERT INTO account.accounts (id, owner, password_hash, balance_minor, opening_balance_minor)
     VALUES (gen_random_uuid(), 'of ${name}', '', 5, 5)`,
    name,
  );
}
const ownersIn = (name) => server.ask('SELECT owner FROM account.accounts', name);

itIf(isLinux)(
  'a stage that comes without the Job stays closed until the Job has carried the data',
  async () => {
    await openStage('former');
    // A new release has new passwords.
    writeFileSync(join(passwordFolder, 'former.password'), 'another');
    await changeRevision('later', 'added');
    const logIns = async () => [await server.logIn('later', 'later'), await server.logIn('added', 'added')];
    expect(await logIns()).toEqual([refused, refused]);
    expect(server.output).toMatch(/orders are in former\. Upgrade with evolve\.fromStage/);
    await expect(untilReachable(() => openStage('later'), silent)).rejects.toThrow('evolve.fromStage');
    expect(await runJob('later', 'last')).toMatch(/^1 .*later has never received/s);

    const create = ['later', 'added'];
    const failing = moveOnChartServers({ ...planOf('former', 'later'), create }, address(), async () => {
      throw new Error(`the pods are ${(await logIns()).join()}`);
    });
    await expect(failing).rejects.toThrow(`the pods are ${refused},${refused}`);
    await changeRevision('added', 'later');
    expect(await logIns()).toEqual([refused, refused]);

    expect(await runJob('former', 'later', { create })).toMatch(/^0 .*"outcome":"copied"/s);
    expect([...(await logIns()), await logInFormer()]).toEqual(['admitted', 'admitted', refused]);
    expect(ownersIn('later')).toBe('of former');
    const owners = `SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname IN ('account', 'inventory', 'orders')`;
    expect(server.ask(owners, 'later')).toBe('later');
  },
);

itIf(isLinux)('evolve.enabled=false opens a stage without the data, and the stage stays open', async () => {
  await openStage('former');
  await changeRevision('later');
  server.write('script/leave-data', 'yes');
  await server.admits('later', 'later');
  await openStage('later');
  server.removeFile('script/leave-data');
  server.listDatabases('later', 'added');
  await server.admits('added', 'added');
  expect([await server.logIn('later', 'later'), await logInFormer()]).toEqual(['admitted', 'admitted']);
});

itIf(isLinux)(
  'on an external server, the owners close their databases, and the Job can be repeated',
  async () => {
    const runAsOwners = (from, to) => runJob(from, to, { create: [] });
    for (const name of ['later', 'last']) {
      server.ask(`CREATE ROLE ${name} LOGIN PASSWORD '${name}'`);
      server.ask(`CREATE DATABASE ${name} OWNER ${name}`);
    }
    await openStage('former');

    server.ask('CREATE ROLE readers ROLE former; GRANT CONNECT ON DATABASE former TO readers');
    expect(await runAsOwners('former', 'later')).toMatch(/^1 .*Nothing was copied.*could not close/s);
    expect(server.ask(`SELECT nspname FROM pg_namespace WHERE nspname = 'evolve_fence'`, 'former')).toBe('');
    server.ask('DROP OWNED BY readers; DROP ROLE readers');

    const session = new pg.Client(formerUrl());
    const ended = new Promise((resolve) => session.on('error', resolve));
    await session.connect();
    const servers = [address(), `localhost:${server.port}`];
    expect(await runJob('former', 'later', { create: [], servers })).toMatch(/^0 .*"outcome":"copied"/s);
    expect(await ended).toMatchObject({ code: '57P01' });
    expect([await logInFormer(), ownersIn('later')]).toEqual([refused, 'of former']);

    expect(await runAsOwners('former', 'later')).toMatch(/^0 .*"outcome":"already-done"/s);
    expect(await runAsOwners('former', 'last')).toMatch(/^1 .*have moved to later/s);
    expect(await runAsOwners('later', 'last')).toMatch(/^0 .*"outcome":"copied"/s);
    expect(await runAsOwners('former', 'last')).toMatch(/^0 .*"outcome":"already-done"/s);
    expect([await logInFormer(), await server.logIn('later', 'later')]).toEqual([refused, refused]);

    // As the Job of 0.10.0 has left it.
    server.ask('GRANT CONNECT ON DATABASE former TO former; COMMENT ON DATABASE former IS NULL');
    expect(await runAsOwners('former', 'last')).toMatch(/^0 .*"outcome":"already-done"/s);
    expect(await logInFormer()).toBe(refused);
  },
);
