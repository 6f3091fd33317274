import { expect, it } from '@jest/globals';
import { causeDeadlock } from '../deadlock.js';
import { correctBooks, useEvolvingShop } from '../evolving-shop.js';
import { waitUntil } from '../wait-until.js';

const evolving = useEvolvingShop(7);

it('finishes although PostgreSQL aborts its copy and its pause because of deadlocks', async () => {
  const running = evolving.evolve('--to', '8');
  // When the first smoke-test order reaches a target database, all migrations have ended and the copy has not begun.
  const findOrder = async () =>
    (await evolving.sql('shop_order_1', 'TABLE orders.orders').catch(() => []))[0];
  await waitUntil('a smoke-test order', 120_000, findOrder);
  const inCopy = ['account.accounts', 'account.retained', 'account.retention'];
  await causeDeadlock((work) => evolving.withSession('shop_account', work), inCopy);
  const inPause = ['account.accounts', 'inventory.products', 'orders.orders'];
  await Promise.race([running, causeDeadlock((work) => evolving.withSession('shop', work), inPause)]);

  const run = await running;
  expect(run.error).toBeUndefined();
  expect(run).toMatchObject({ state: 'done', stage: 8, invariants: { ok: true } });
  const deadlocked = 'SELECT datname, deadlocks FROM pg_stat_database WHERE deadlocks > 0';
  expect(await evolving.sql('postgres', deadlocked)).toEqual(
    expect.arrayContaining([
      { datname: 'shop', deadlocks: '1' },
      { datname: 'shop_account', deadlocks: expect.any(String) },
    ]),
  );
  expect(await evolving.customers.audit()).toEqual(correctBooks);
});
