import { availableParallelism } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { correctBooks, useEvolvingShop } from './evolving-shop.js';
import { waitUntil } from './wait-until.js';

const evolving = useEvolvingShop(7);

/** Reads the latest subscription first. Those that count were then all copying when it was read. */
async function countCopyingSubscriptions(): Promise<number> {
  const enabled = await evolving.sql(
    'postgres',
    `SELECT s.oid, datname FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid
     WHERE subenabled ORDER BY s.oid DESC`,
  );
  let count = 0;
  for (const { oid, datname } of enabled) {
    const unfinished = `SELECT FROM pg_subscription_rel WHERE srsubid = ${oid} AND srsubstate <> 'r' LIMIT 1`;
    count += (await evolving.sql(datname!, unfinished)).length;
  }
  return count;
}

async function findMaxCopyingSubscriptions(until: Promise<unknown>): Promise<number> {
  const ended = until.then(() => true);
  let max = 0;
  while (!(await Promise.race([ended, wait(500, false)])))
    max = Math.max(max, await countCopyingSubscriptions());
  return max;
}

it('prints its plan, and refuses a lower stage and the method that loses orders', async () => {
  const plan = await evolving.evolve('--to', '10', '--dry-run');
  expect(plan).toMatchObject({ exitCode: 0, state: 'planned', stage: 7 });
  expect(plan.steps.map(({ to, moves }) => [to, moves.length])).toEqual([
    [8, 3],
    [9, 0],
    [10, 3],
  ]);
  expect(await evolving.evolve('--to', '6')).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining('only to later stages'),
  });
  expect((await evolving.evolve('--to', '8', '--method', 'unfenced')).error).toContain('Only an experiment');
});

it("refuses a target with customers' data", async () => {
  await evolving.sql('postgres', 'CREATE DATABASE orders');
  await evolving.sql('orders', 'CREATE SCHEMA orders; CREATE TABLE orders.orders AS SELECT 1 AS id');
  expect((await evolving.evolve('--to', '10')).error).toContain(
    "Stage 10 has customers' data of its own: orders in orders",
  );
  expect(await evolving.sql('orders', 'TABLE orders.orders')).toEqual([{ id: 1 }]);
});

it('splits the database while customers order, refuses a second command, and outlives the first', async () => {
  const killed = evolving.evolve('--to', '8');
  const first = evolving.command;
  const hasTarget = async () =>
    (await evolving.sql('postgres', `SELECT FROM pg_database WHERE datname = 'shop_account'`))[0];
  await waitUntil('the first phase', 120_000, hasTarget);
  expect((await evolving.evolve('--to', '8')).error).toContain('Another `evolve` to stage 8 runs');
  first.kill('SIGKILL');
  await killed;

  const running = evolving.evolve('--to', '8');
  // One core stays free for the customers.
  expect(await findMaxCopyingSubscriptions(running)).toBeLessThanOrEqual(
    Math.max(1, availableParallelism() - 1),
  );
  const run = await running;
  expect(run.error).toBeUndefined();
  expect(run).toMatchObject({
    exitCode: 0,
    state: 'done',
    stage: 8,
    invariants: { ok: true },
    readOnlyDatabases: ['shop'],
  });
  expect(await evolving.customers.audit()).toEqual(correctBooks);
  // These come from a busy machine.
  expect(evolving.customers.failures.filter((one) => !/^(202|503 overloaded|504)/.test(one))).toEqual([]);
  expect(await evolving.writableSides()).toEqual(['shop_account']);
  expect(await evolving.leftOvers()).toEqual([]);
  expect(await evolving.shop.status()).toMatchObject({ stage: 8 });
});

it('deletes the old database when asked', async () => {
  expect(await evolving.evolve('--delete-old')).toEqual({ exitCode: 0, deleted: ['shop'] });
  expect(await evolving.sql('postgres', `SELECT FROM pg_database WHERE datname = 'shop'`)).toEqual([]);
});
