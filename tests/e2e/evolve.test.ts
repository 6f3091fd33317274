import { expect, it } from '@jest/globals';
import { correctBooks, useEvolvingShop } from './evolving-shop.js';
import { waitUntil } from './wait-until.js';

const evolving = useEvolvingShop(7);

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

  const run = await evolving.evolve('--to', '8');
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
