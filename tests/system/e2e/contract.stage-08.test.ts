import { randomUUID } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { passwordOf } from '#launcher/postgres/roles.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { describeConsole } from '../console/describe-console.js';
import { runsAll } from '../../support/run/runs-all.js';
import { bestEffortShop, describeContract } from './contract.js';
import { placeOrder } from './place-order.js';
import { useShop } from './shop.js';
import { Customer, plentifulProducts } from './shop-client.js';
import { waitUntil } from './wait-until.js';

const shards = ['shop_order_1', 'shop_order_2'] as const;
const schemaOf = {
  shop_account: 'account',
  shop_inventory: 'inventory',
  shop_order_1: 'orders',
  shop_order_2: 'orders',
};
type DatabaseName = keyof typeof schemaOf;

const DEADLINE_MS = 30_000;

describe('stage 8, a database for each context and shards of orders', () => {
  const shop = useShop(8);
  describeContract(() => bestEffortShop(shop()));
  if (runsAll) describeConsole(shop, { theme: 'dark', language: 'en' });

  /** Logs in at the primary with the role of `role`, as a process of the shop would. */
  const connect = async (database: DatabaseName, role: DatabaseName = database): Promise<Client> => {
    const state = findStateFolder(shop().stateFolder);
    const { processes } = await shop().status();
    const primary = processes.find((one) => one.kind === 'postgres' && one.role?.startsWith('primary'));
    if (state === undefined || typeof primary?.port !== 'number') throw new Error('there is no primary');
    const address = { host: '127.0.0.1', port: primary.port };
    const client = new Client({ ...address, database, user: role, password: passwordOf(state, role) });
    await client.connect();
    return client;
  };

  async function ask<Row extends object>(
    database: DatabaseName,
    text: string,
    values: readonly unknown[] = [],
  ): Promise<Row[]> {
    const client = await connect(database);
    try {
      return (await client.query<Row>(text, [...values])).rows;
    } finally {
      await client.end();
    }
  }

  it.each(Object.entries(schemaOf))('has only its own tables in %s: %s', async (database, schema) => {
    const found = await ask<{ schema: string }>(
      database as DatabaseName,
      `SELECT DISTINCT schemaname AS schema FROM pg_tables
       WHERE schemaname NOT IN ('pg_catalog', 'information_schema')`,
    );
    expect(found).toEqual([{ schema }]);
  });

  it('denies each role access to the other databases', async () => {
    await expect(connect('shop_inventory', 'shop_account')).rejects.toThrow('permission denied');
    await expect(connect('shop_order_2', 'shop_order_1')).rejects.toThrow('permission denied');
  });

  it('distributes accounts over both shards, with all orders of an account in one', async () => {
    const customers = await Promise.all(Array.from({ length: 16 }, () => Customer.open(shop().url)));
    const [product] = await plentifulProducts(customers[0] as Customer);
    const order = { items: [{ sku: product.sku, quantity: 1 }] };
    for (let time = 0; time < 2; time += 1)
      for (const customer of customers) expect((await placeOrder(customer, order)).status).toBe(201);
    const accounts = customers.map(({ accountId }) => accountId);
    const found = await Promise.all(
      shards.map((shard) =>
        ask<{ account: string; orders: number }>(
          shard,
          `SELECT account_id AS account, count(*)::int AS orders FROM orders.orders
           WHERE account_id = ANY ($1) GROUP BY 1`,
          [accounts],
        ),
      ),
    );
    for (const inShard of found) expect(inShard.length).toBeGreaterThan(0);
    expect(found.flat().map(({ orders }) => orders)).toEqual(accounts.map(() => 2));
    expect(found.flat().map(({ account }) => account)).toEqual(expect.arrayContaining(accounts));
  });

  // Reproduces the new problem of the stage: the account is locked, so that the instance crashes between
  // stock and money.
  it('leaves an order incomplete after a crash until the customer retries, and verify lists it', async () => {
    const customer = await Customer.open(shop().url);
    const balance = await customer.balanceMinor();
    const [{ sku }] = await plentifulProducts(customer);
    const order = { items: [{ sku, quantity: 1 }] };
    const key = randomUUID();
    const available = async (): Promise<number | undefined> => {
      const text = 'SELECT available FROM inventory.products WHERE sku = $1';
      return (await ask<{ available: number }>('shop_inventory', text, [sku]))[0]?.available;
    };
    const before = (await available()) ?? 0;
    const copy = (await shop().status()).processes.find(({ name }) => name === 'monolith-1');
    const sessions = await connect('shop_account');
    const ofCopy = async (): Promise<number[]> => {
      const text = `SELECT pid FROM pg_stat_activity WHERE application_name = 'monolith-1' AND datname = 'shop_account'`;
      return (await sessions.query<{ pid: number }>(text)).rows.map(({ pid }) => pid);
    };
    const lock = await connect('shop_account');
    try {
      await lock.query('BEGIN');
      await lock.query('SELECT FROM account.accounts WHERE id = $1 FOR UPDATE', [customer.accountId]);
      const answer = fetch(`http://127.0.0.1:${copy?.port}/api/orders`, {
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          authorization: `Bearer ${customer.token}`,
          'idempotency-key': key,
        },
        body: JSON.stringify(order),
      }).catch(() => undefined);
      await waitUntil('the goods are taken', DEADLINE_MS, async () =>
        (await available()) === before - 1 ? true : undefined,
      );
      const open = new Set(await ofCopy());
      process.kill(await shop().pidOf('monolith-1'), 'SIGKILL');
      await answer;
      // Sent statements are executed or time out before their sessions end.
      await waitUntil('the sessions of the copy end', DEADLINE_MS, async () =>
        (await ofCopy()).some((pid) => open.has(pid)) ? undefined : true,
      );
    } finally {
      await lock.query('ROLLBACK');
      await Promise.all([lock.end(), sessions.end()]);
    }

    expect((await customer.get('/api/orders')).body).toMatchObject({
      items: [{ status: 'PENDING' }],
      total: 1,
    });
    expect(await customer.balanceMinor()).toBe(balance);
    // The invariants accept a PENDING order for 30 s. An older order saves the wait.
    const makeOlder = `UPDATE orders.orders SET created_at = created_at - interval '31 seconds' WHERE account_id = $1`;
    await Promise.all(shards.map((shard) => ask(shard, makeOlder, [customer.accountId])));
    const broken = await waitUntil('verify names the order', DEADLINE_MS, async () => {
      const { ok, laws } = await shop().verify('--wait', '1');
      return ok ? undefined : laws.filter((invariant) => !invariant.ok).map(({ name }) => name);
    });
    expect(broken).toEqual(['order: no order is PENDING for more than 30 s']);
    expect(await available()).toBe(before - 1);

    const again = await placeOrder(customer, order, key);
    expect([again.status, again.body]).toEqual([201, expect.objectContaining({ status: 'CONFIRMED' })]);
    expect(await available()).toBe(before - 1);
    expect((await shop().verify()).laws.filter((invariant) => !invariant.ok)).toEqual([]);
  });
});
