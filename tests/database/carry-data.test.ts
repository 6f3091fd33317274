import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { requireEqual } from '#database/evolve/compare.js';
import { Connections } from '#database/evolve/connections.js';
import { planCopy } from '#database/evolve/copy-plan.js';
import { findCustomerData } from '#database/evolve/customer-data.js';
import { movesBetween } from '#database/evolve/moves.js';
import { passFence } from '#database/evolve/write-fence.js';
import { carryData } from '#services/monolith/carry-data.module.js';
import { newOrderId, shardOfAccount } from '#services/order/domain/order-shards.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';

jest.setTimeout(180_000);

const postgres = newPostgresForTest();
const urls = new Map<string, string>();
const sql = new Connections(async (name) => {
  const client = new pg.Client(urls.get(name));
  await client.connect();
  return client;
});
const stage7 = { account: ['shop'], inventory: ['shop'], orders: ['shop'] };
const stage8 = { account: ['account'], inventory: ['inventory'], orders: ['order_1', 'order_2'] };
const stage10 = { account: ['last'], inventory: ['last'], orders: ['last'] };
const accounts = Array.from({ length: 20 }, () => randomUUID());

const carry = (from, to, toStage: number) =>
  carryData({ from, to, toStage, urlOf: (name) => urls.get(name)!, logger: silent });

async function addOrder(database: string, account: string, status: string, quantity = 1): Promise<string> {
  const id = newOrderId(account);
  const items = JSON.stringify([{ sku: 'RARE-3', quantity, priceMinor: 12_000 }]);
  await sql.query(
    database,
    `INSERT INTO orders.orders VALUES ($1, $2, $3, '', 'best-effort', $4, NULL, $5, $6, now())`,
    [id, account, id, status, items, quantity * 12_000],
  );
  return id;
}

beforeAll(async () => {
  urls.set('shop', (await postgres.open('shop', ['account', 'inventory', 'orders'])).connectionString);
  urls.set('last', (await postgres.open('last', ['account', 'inventory', 'orders'])).connectionString);
  for (const name of Object.values(stage8).flat())
    urls.set(name, (await postgres.create(name)).connectionString);
  for (const id of accounts) {
    await sql.query('shop', `INSERT INTO account.accounts VALUES ($1, $2, '', 20000, 20000)`, [id, id]);
    await addOrder('shop', id, 'REJECTED');
  }
});
afterAll(async () => {
  await sql.close();
  await postgres.remove();
});

it("refuses a target with customers' data, and leaves both sides writable", async () => {
  await addOrder('last', accounts[0], 'REJECTED');
  await expect(carry(stage7, stage10, 10)).rejects.toThrow('data of its own (orders in last)');
  expect(await sql.query('last', 'DELETE FROM orders.orders RETURNING id')).toHaveLength(1);
  await addOrder('shop', accounts[0], 'REJECTED');
});

it('counts an added product as data of the target, but not the filling of a larger catalogue', async () => {
  const insert = `INSERT INTO inventory.products (sku, name, price_minor, initial, available)
    VALUES ($1, 'Lamp', 1, 1, 1)`;
  await sql.query('last', insert, ['XTRA-00001']);
  expect(await findCustomerData(sql, ['last'], [])).toEqual([]);
  await sql.query('last', insert, ['OWN-1']);
  expect(await findCustomerData(sql, ['last'], [])).toEqual(['added products in last']);
  await sql.query('last', `DELETE FROM inventory.products WHERE name = 'Lamp'`);
});

it('puts each order into the shard of its account, and makes the source read-only', async () => {
  expect(await carry(stage7, stage8, 8)).toMatchObject({ outcome: 'copied' });
  const shards = await Promise.all(
    stage8.orders.map((name) => sql.query(name, 'SELECT account_id FROM orders.orders')),
  );
  expect(shards.flat()).toHaveLength(21);
  expect(
    shards.map((rows, index) => rows.filter((row) => shardOfAccount(row.account_id, 2) !== index)),
  ).toEqual([[], []]);
  await expect(addOrder('shop', accounts[0], 'REJECTED')).rejects.toThrow('orders is read-only');
  expect(await carry(stage7, stage8, 8)).toMatchObject({ outcome: 'already-done' });
});

it('finds a changed value and a missing row', async () => {
  const plan = await planCopy(sql, movesBetween(stage7, stage8));
  await requireEqual(sql, plan);
  await sql.query(
    'shop',
    `${passFence}; UPDATE account.accounts SET balance_minor = 1 WHERE id = '${accounts[0]}'`,
  );
  await sql.query('shop', `DELETE FROM inventory.products WHERE sku = 'SOLD-OUT'`);
  await expect(requireEqual(sql, plan)).rejects.toThrow(
    'account.accounts has other values in account than in shop; inventory.products has 193 rows in shop and 194 in inventory',
  );
});

it('merges the shards, and finishes or cancels each half-done order', async () => {
  const [rich, poor] = accounts;
  await addOrder(stage8.orders[shardOfAccount(rich, 2)], rich, 'PENDING');
  await addOrder(stage8.orders[shardOfAccount(poor, 2)], poor, 'PENDING', 2);
  expect(await carry(stage8, stage10, 10)).toMatchObject({ halfDoneOrders: { finished: 1, cancelled: 1 } });
  const text = `
    SELECT (SELECT count(*)::int FROM orders.orders) AS orders, (SELECT sum(balance_minor)::int FROM account.accounts) AS money,
      (SELECT available FROM inventory.products WHERE sku = 'RARE-3')`;
  expect(await sql.query('last', text)).toEqual([{ orders: 23, money: 20 * 20_000 - 12_000, available: 2 }]);
});
