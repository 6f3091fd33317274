import { afterAll, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { pino } from 'pino';
import { noLeaseDeadline, ServerPool } from '#database/postgres/server-pool.js';
import type { Session, Statement } from '#database/postgres/sql.js';
import { newMetricsForTest, newPostgresForTest } from '../integration/postgres-for-test.js';

jest.setTimeout(60_000);

const statement = <Row>(text: string): Statement<Row> => ({ name: text.slice(0, 60), text });
const insert = statement('INSERT INTO notes VALUES (1)');
const divideByZero = statement('SELECT 1 / (random() * 0)::int');
const readState = statement<{ pid: number }>(`
  SELECT pg_backend_pid() AS pid, (SELECT count(*) FROM notes) AS notes, current_setting('lock_timeout') AS timeout,
    (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()) AS locks`);
const clean = { notes: 0, locks: 0, timeout: '2s' };

/** The pool has a single connection, so the next user gets either the same connection or its replacement. */
let pool: ServerPool;
let pid: number | undefined;
const inSession = <T>(work: (session: Session) => Promise<T>) => pool.session(work, noLeaseDeadline);
const stateOfNextUser = async () => (await pool.run(readState, [], noLeaseDeadline))[0];

beforeAll(async () => {
  const { connectionString } = await newPostgresForTest().create('lent');
  const observers = { metrics: newMetricsForTest(), logger: pino({ level: 'silent' }) };
  pool = new ServerPool({ server: 'test', connectionString, size: 1, applicationName: 'test', ...observers });
  await pool.command('create', 'CREATE TABLE notes (id int)', noLeaseDeadline);
});
beforeEach(async () => {
  pid = (await stateOfNextUser())?.pid;
});
afterAll(() => pool.close());

const keeping: Record<string, (session: Session) => Promise<unknown>> = {
  'a failed statement': (session) => session.run(divideByZero, []),
  'a failure amid pipelined statements': (session) =>
    Promise.all([divideByZero, insert, statement('SELECT 2')].map((one) => session.run(one, []))),
  'a timeout': async (session) => {
    await session.command('SET LOCAL statement_timeout = 10');
    await session.run(statement('SELECT pg_sleep(5)'), []);
  },
  'an error of the caller, which holds an advisory lock': async (session) => {
    await session.run(statement('SELECT pg_advisory_lock(1)'), []);
    throw new Error('rejected');
  },
};
const closing: typeof keeping = {
  'an abandoned statement': (session) =>
    Promise.all([session.run(statement('SELECT pg_sleep(1)'), []), Promise.reject(new Error('abandoned'))]),
  'a changed setting': async (session) => {
    await session.command('ROLLBACK; SET lock_timeout = 0');
    throw new Error('rejected');
  },
  'the end of the backend': (session) =>
    session.run(statement('SELECT pg_terminate_backend(pg_backend_pid())'), []),
};

function afterInsert(work: (session: Session) => Promise<unknown>) {
  return inSession(async (session) => {
    await Promise.all([session.command('BEGIN'), session.run(insert, [])]);
    return work(session);
  });
}

it.each(Object.entries(keeping))('rolls back and keeps the connection after %s', async (_, work) => {
  await expect(afterInsert(work)).rejects.toThrow(/division|timeout|rejected/);
  expect(await stateOfNextUser()).toEqual({ ...clean, pid });
});

it.each(Object.entries(closing))('replaces the connection after %s', async (_, work) => {
  await expect(afterInsert(work)).rejects.toThrow(/abandoned|rejected|unavailable/);
  const state = await stateOfNextUser();
  expect(state).toMatchObject(clean);
  expect(state?.pid).not.toBe(pid);
});

it('rolls back a transaction that a successful session has left open or failed', async () => {
  await afterInsert(() => Promise.resolve());
  expect(await stateOfNextUser()).toEqual({ ...clean, pid });
  await inSession((session) => session.command('BEGIN; SELECT 1 / 0').catch(() => undefined));
  expect(await stateOfNextUser()).toEqual({ ...clean, pid });
});

it.each([true, false])('sends no statement of a session that has ended (failed: %s)', async (fails) => {
  let ended: Session | undefined;
  await inSession((session) => (ended = session).run(fails ? divideByZero : readState, [])).catch(
    () => undefined,
  );
  await expect(ended?.run(insert, [])).rejects.toHaveProperty(
    'cause.message',
    expect.stringContaining('has ended'),
  );
  expect(await stateOfNextUser()).toEqual({ ...clean, pid });
});

it('keeps the connection after a failed read between two statements', async () => {
  await expect(pool.between(readState, divideByZero, [], () => false)).rejects.toThrow('division');
  expect(await stateOfNextUser()).toEqual({ ...clean, pid });
});

it('replaces a connection whose prepared statement a migration has outdated', async () => {
  const read = () => pool.run(statement('SELECT * FROM notes'), [], noLeaseDeadline);
  await read();
  await pool.command('alter', 'ALTER TABLE notes ADD text text', noLeaseDeadline);
  await expect(read()).rejects.toMatchObject({ code: '0A000' });
  expect(await read()).toEqual([]);
});
