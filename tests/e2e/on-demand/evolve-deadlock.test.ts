import { expect, it } from '@jest/globals';
import { correctBooks, useEvolvingShop } from '../evolving-shop.js';
import { waitUntil } from '../wait-until.js';

const evolving = useEvolvingShop(7);

async function awaitWaitingLock(table: string, mode: string): Promise<void> {
  const waiting = `SELECT FROM pg_locks WHERE relation = '${table}'::regclass AND mode = '${mode}' AND NOT granted`;
  await waitUntil(`a request for ${table}`, 120_000, async () => (await evolving.sql('shop', waiting))[0]);
}

it('repeats a pause that PostgreSQL has ended because of a deadlock', async () => {
  const running = evolving.evolve('--to', '8');
  // The pause locks the tables of account, inventory and orders, in this order.
  await evolving.withSession('shop', async (opponent) => {
    await opponent.query(`SET deadlock_timeout = '10min'; BEGIN; LOCK orders.orders IN ROW EXCLUSIVE MODE`);
    let locked: Promise<unknown> | undefined;
    // A session looks for a deadlock only as it begins to wait, so the pause must be the one that closes the cycle.
    await evolving.withSession('shop', async (delaying) => {
      await delaying.query('BEGIN; LOCK inventory.products IN ROW EXCLUSIVE MODE');
      await awaitWaitingLock('inventory.products', 'ShareRowExclusiveLock');
      locked = opponent.query('LOCK account.accounts IN SHARE MODE');
      await awaitWaitingLock('account.accounts', 'ShareLock');
    });
    await locked;
  });

  const run = await running;
  expect(run.error).toBeUndefined();
  expect(run).toMatchObject({ state: 'done', stage: 8, invariants: { ok: true } });
  expect(await evolving.sql('shop', `SELECT deadlocks FROM pg_stat_database WHERE datname = 'shop'`)).toEqual(
    [{ deadlocks: '1' }],
  );
  expect(await evolving.customers.audit()).toEqual(correctBooks);
});
