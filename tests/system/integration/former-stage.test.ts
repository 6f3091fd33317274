// The Job that carries the data, beside the chart's own script, which runs only on Linux.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, jest } from '@jest/globals';
import pg from 'pg';
import { migrate, projectRoot } from '#database/postgres/migrations.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import { withFormerDatabases } from '#services/evolve/moved-databases.js';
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
  for (const role of ['postgres', 'former', 'later', 'last']) {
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

async function runJob(from = 'former', to = 'later') {
  const args = [join(projectRoot, 'dist/services/evolve/main.js'), JSON.stringify(planOf(from, to))];
  const { stdout, code = 0 } = await promisify(execFile)(process.execPath, args).catch((error) => error);
  return `${code} ${stdout}`;
}

/** Gives the server the list of another revision, as an upgrade or a rollback does. */
async function changeRevision(name) {
  const count = () => server.output.split('has its roles').length;
  const before = count();
  server.listDatabases(name);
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
  expect(await withFormerDatabases(planOf('former', 'later'), address(), logInFormer)).toBe(refused);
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
