import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { Connections } from '#database/evolve/connections.js';
import { blockTargetWrites, lockTargets, writeBlockedAs } from '#database/evolve/write-block.js';
import { causeDeadlock } from '../e2e/deadlock.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

jest.setTimeout(180_000);

const postgres = newPostgresForTest();
let url: string;
async function connect(): Promise<pg.Client> {
  const client = new pg.Client(url);
  await client.connect();
  return client;
}
const sql = new Connections(connect);
const tables = ['public.first', 'public.second', 'public.third'];
const plan = { targets: ['target'], tables: new Map([['target', tables.map((name) => ({ name }))]]) };

const withSession = (work) => postgres.asSuperuser(work, new URL(url).pathname.slice(1));

/** Runs `work` as the victim of one deadlock, and returns its outcome. */
async function runIntoDeadlock(work: () => Promise<unknown>) {
  let outcomes: Promise<unknown[]> | undefined;
  await causeDeadlock(withSession, tables, () => {
    outcomes = Promise.allSettled([work()]);
  });
  return (await outcomes)?.[0];
}

beforeAll(async () => {
  url = (await postgres.create('deadlocks')).connectionString;
  for (const table of tables) await sql.query('target', `CREATE TABLE ${table} AS SELECT 1 AS id`);
});
afterEach(() => sql.close());
afterAll(() => postgres.remove());

it.each([
  ['begins a transaction', () => lockTargets(sql, plan, 60_000)],
  ['is part of a transaction', () => sql.query('target', 'BEGIN').then(() => blockTargetWrites(sql, plan))],
])('reports the deadlock of a query that %s', async (_, work) => {
  expect(await runIntoDeadlock(work)).toMatchObject({ status: 'rejected', reason: { code: '40P01' } });
});

it('empties and blocks the target tables although the first attempt ends in a deadlock', async () => {
  expect(await runIntoDeadlock(() => blockTargetWrites(sql, plan))).toEqual({ status: 'fulfilled' });
  expect(await sql.query('target', 'TABLE public.third')).toEqual([]);
  expect(await writeBlockedAs(sql, 'target', plan.targets)).toEqual(['target']);
});

it.each([
  ['deadlock_detected', 10],
  ['lock_not_available', 1],
])('gives up a query that always fails with %s at attempt %s', async (condition, attempts) => {
  // A rollback does not reset a sequence, so the sequence counts the failed attempts.
  await sql.query('target', `CREATE SEQUENCE public.${condition}`);
  const failing = `DO $$ BEGIN PERFORM nextval('public.${condition}'); RAISE ${condition}; END $$`;
  await expect(sql.query('target', failing)).rejects.toThrow(condition);
  expect(await sql.query('target', `SELECT last_value::int FROM public.${condition}`)).toEqual([
    { last_value: attempts },
  ]);
});

it('reports a deadlock during COMMIT, because a second COMMIT would hide that the writes are lost', async () => {
  await sql.query(
    'target',
    `CREATE TABLE public.checked (id int);
     CREATE FUNCTION public.fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE deadlock_detected; END $$;
     CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON public.checked INITIALLY DEFERRED
       FOR EACH ROW EXECUTE FUNCTION public.fail()`,
  );
  await sql.query('target', 'BEGIN; INSERT INTO public.checked VALUES (1)');
  await expect(sql.query('target', 'COMMIT')).rejects.toMatchObject({ code: '40P01' });
});
