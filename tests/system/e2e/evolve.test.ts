import { availableParallelism } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { smokeTestAccounts } from '#database/evolve/smoke-test-orders.js';
import { bypassWriteBlock } from '#database/evolve/write-block.js';
import { correctBooks, useEvolvingShop } from './evolving-shop.js';
import { waitUntil } from './wait-until.js';

const evolving = useEvolvingShop(7);
const ownObjects = ['column account.accounts.is_vip in shop', 'table public.notes in shop'];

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

it('names the transaction for which the copy would wait, and the objects that it leaves behind', async () => {
  await evolving.sql('postgres', `BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'forgotten'`);
  expect((await evolving.evolve('--to', '8', '--dry-run')).error).toContain(`ROLLBACK PREPARED 'forgotten'`);
  await evolving.sql('postgres', `ROLLBACK PREPARED 'forgotten'`);
  await evolving.sql(
    'shop',
    `CREATE TABLE notes AS SELECT 1; ALTER TABLE account.accounts ADD is_vip boolean;
     ALTER DATABASE shop SET timezone = 'Asia/Shanghai'`,
  );
  expect(await evolving.evolve('--to', '8', '--dry-run')).toMatchObject({ exitCode: 0, ownObjects });
});

it('splits the database while customers order, refuses a second command, and outlives the first', async () => {
  const killed = evolving.evolve('--to', '8');
  const first = evolving.command;
  const hasTarget = async () =>
    (await evolving.sql('postgres', `SELECT FROM pg_database WHERE datname = 'shop_account'`))[0];
  await waitUntil('the first phase', 120_000, hasTarget);
  expect((await evolving.evolve('--to', '8')).error).toContain('Another `evolve` to stage 8 runs');
  const { database } = new ControlClient(new FrontDoorClient(evolving.shop.url), evolving.shop.adminToken);
  await expect(database.setMode('hot')).rejects.toMatchObject({ code: 'evolve-running' });
  await expect(database.setSynchronous('none')).rejects.toMatchObject({ code: 'evolve-running' });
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
    canWrite: true,
    outages: [],
  });
  expect(await evolving.customers.audit()).toEqual(correctBooks);
  // These come from a busy machine.
  expect(
    evolving.customers.firstAttempts.failures.filter((one) => !/^(202|503 overloaded|504)/.test(one)),
  ).toEqual([]);
  const smokeTestOrders = `SELECT FROM orders.orders WHERE account_id = ANY ('{${smokeTestAccounts.join()}}')`;
  for (const shard of ['shop_order_1', 'shop_order_2'])
    expect(await evolving.sql(shard, smokeTestOrders)).toEqual([]);
  expect(await evolving.writableSides()).toEqual(['shop_account']);
  expect(await evolving.leftOvers()).toEqual([]);
  expect(await evolving.shop.status()).toMatchObject({ stage: 8 });
});

it('keeps an old database that has a row of its own', async () => {
  const stray = `INSERT INTO account.accounts VALUES (gen_random_uuid(), 'stray', '', 1, 1)`;
  await evolving.sql('shop', `${bypassWriteBlock}; ${stray}`);
  const { error } = await evolving.evolve('--delete-old', '--discard-own-objects');
  expect(error).toContain('no other database has these rows: 1 row of account.accounts in shop');
  await evolving.sql('shop', `${bypassWriteBlock}; DELETE FROM account.accounts WHERE owner = 'stray'`);
});

it("deletes the old database when asked, and the user's objects only when asked for that too", async () => {
  expect((await evolving.evolve('--delete-old')).error).toContain(ownObjects.join('\n  '));
  expect(await evolving.evolve('--delete-old', '--discard-own-objects')).toMatchObject({
    exitCode: 0,
    deleted: ['shop'],
    ownObjects,
  });
  expect(await evolving.sql('postgres', `SELECT FROM pg_database WHERE datname = 'shop'`)).toEqual([]);
});
