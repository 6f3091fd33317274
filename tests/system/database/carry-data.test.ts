import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { requireEqual } from '#database/evolve/compare.js';
import { Connections } from '#database/evolve/connections.js';
import { planCopy } from '#database/evolve/copy-plan.js';
import { findCustomerData } from '#database/evolve/customer-data.js';
import { movesBetween } from '#database/evolve/moves.js';
import { errorCountSql } from '#database/evolve/logical-replication.js';
import { findMissingRows } from '#database/evolve/missing-rows.js';
import { migrationFolders, readNewShop } from '#database/evolve/new-shop.js';
import { findChangedColumns, findOwnObjects } from '#database/evolve/schema-objects.js';
import { removeSmokeTestOrders, smokeTestAccounts } from '#database/evolve/smoke-test-orders.js';
import { bypassWriteBlock } from '#database/evolve/write-block.js';
import { carryData } from '#services/monolith/carry-data.module.js';
import { monolithMigrations } from '#services/monolith/monolith.module.js';
import { newOrderId, shardOfAccount } from '#services/order/domain/order-shards.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';

jest.setTimeout(180_000);

const postgres = newPostgresForTest();
const urls = new Map<string, string>();
async function connect(name: string): Promise<pg.Client> {
  const client = new pg.Client(urls.get(name));
  await client.connect();
  return client;
}
const sql = new Connections(connect);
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

it('knows the migrations that the services apply', () => {
  const known = Object.entries(migrationFolders).flatMap(([schema, folders]) =>
    folders.map((one) => [schema, one]),
  );
  expect(known).toEqual(monolithMigrations.map(({ schema, directory }) => [schema, directory]));
});

const product = (sku: string) =>
  `INSERT INTO inventory.products (sku, name, price_minor, initial, available) VALUES ('${sku}', 'Lamp', 1, 1, 1)`;
const alice = (balance: number) =>
  `INSERT INTO account.accounts VALUES (gen_random_uuid(), 'alice', '', 9, ${balance})`;

it.each([
  ['the filling of a larger catalogue', product('XTRA-00001'), []],
  ['an account that every shop gets', alice(9), []],
  ['a payment of that account', alice(8), ['accounts in last']],
  ['an added product', product('OWN-1'), ['added or changed products in last']],
  [
    'a changed price',
    `UPDATE inventory.products SET price_minor = 1 WHERE sku = 'RARE-3'`,
    ['added or changed products in last'],
  ],
  [
    'a debit without an order, as of an added service',
    `INSERT INTO account.entries VALUES (gen_random_uuid(), 0, 'debit', gen_random_uuid(), 1)`,
    ['payments in last'],
  ],
  ['a row in an unknown table', 'CREATE TABLE public.notes AS SELECT 1', ['notes in last']],
])('tells whether a database was used after %s', async (_, change, expected) => {
  const unused = { ...(await readNewShop(sql, 'last')), seededOwners: ['alice'] };
  await sql.query('last', `BEGIN; ${change}`);
  const found = await findCustomerData(sql, ['last'], unused);
  await sql.query('last', 'ROLLBACK');
  expect(found).toEqual(expected);
});

it('does not count a smoke-test order as data, and removes it once it has ended', async () => {
  const unused = { ...(await readNewShop(sql, 'last')), seededOwners: [] };
  const id = await addOrder('last', smokeTestAccounts[0], 'PENDING');
  await sql.query('last', `INSERT INTO inventory.movements VALUES ($1, 0, 'taken', 'RARE-3', 1)`, [id]);
  expect(await findCustomerData(sql, ['last'], unused)).toEqual([]);
  expect(await removeSmokeTestOrders(sql, stage10, undefined)).toBe(1);
  await sql.query('last', `UPDATE orders.orders SET status = 'REJECTED'`);
  expect(await removeSmokeTestOrders(sql, stage10, undefined)).toBe(0);
  expect(
    await sql.query('last', 'SELECT id FROM orders.orders UNION SELECT gid FROM inventory.movements'),
  ).toEqual([]);
});

it('leaves the rejected order of an account whose id was typed by hand', async () => {
  const id = await addOrder('last', '00000000-0000-4000-8000-000000000001', 'REJECTED');
  await removeSmokeTestOrders(sql, stage10, undefined);
  expect(await sql.query('last', 'DELETE FROM orders.orders RETURNING id')).toEqual([{ id }]);
});

it('has a smoke-test account in every shard', () => {
  for (let shards = 1; shards <= 8; shards += 1)
    expect(new Set(smokeTestAccounts.map((account) => shardOfAccount(account, shards))).size).toBe(shards);
});

it.each(['sync_error_count', 'sync_table_error_count'])(
  'counts the errors of a subscription in %s',
  async (column) => {
    const stats = `(VALUES (16384, 2, 3, 7)) AS stats (subid, apply_error_count, ${column}, confl_insert_exists)`;
    expect(await sql.query('shop', `SELECT ${errorCountSql}::int AS errors FROM ${stats}`)).toEqual([
      { errors: 5 },
    ]);
  },
);

it('names a column of the shop that has changed', async () => {
  const { objects } = await readNewShop(sql, 'last');
  await sql.query('last', 'BEGIN; ALTER TABLE account.accounts ALTER owner TYPE varchar(9), DROP created_at');
  const changed = await findChangedColumns(sql, 'last', 'account', objects);
  await sql.query('last', 'ROLLBACK');
  expect(changed).toEqual([
    'column account.accounts.created_at in last is missing',
    'column account.accounts.owner in last is character varying(9) instead of text',
  ]);
});

it('leaves the targets as they were after a failed copy, and says that the former stage can write', async () => {
  await sql.query('last', `ALTER TABLE orders.orders ADD CONSTRAINT refuses CHECK (status <> 'REJECTED')`);
  await expect(carry(stage7, stage10, 10)).rejects.toThrow(
    /violates check constraint .* The former stage accepts writes/,
  );
  await sql.query('last', 'ALTER TABLE orders.orders DROP CONSTRAINT refuses');
  const changed = await sql.query('last', 'UPDATE inventory.products SET name = name RETURNING sku');
  expect(changed).toHaveLength(194);
});

it('splits a database with objects and settings of its own, after a lost deadlock', async () => {
  await sql.query(
    'shop',
    `ALTER TABLE account.accounts ADD is_vip boolean, ADD CONSTRAINT modest CHECK (balance_minor < 1e9);
     CREATE TABLE account.notes (id serial); CREATE INDEX by_day ON orders.orders (created_at);
     CREATE VIEW public.sales AS SELECT count(*) FROM orders.orders;
     ALTER DATABASE ${new URL(urls.get('shop')!).pathname.slice(1)} SET timezone = 'Asia/Shanghai'`,
  );
  // The copy locks account, inventory and orders, in this order. It closes the cycle, and so is the one that loses.
  const [opponent, delaying] = [await connect('shop'), await connect('shop')];
  await opponent.query('BEGIN; LOCK orders.orders IN ROW EXCLUSIVE MODE');
  await delaying.query('BEGIN; LOCK inventory.products IN ROW EXCLUSIVE MODE');
  const carrying = carry(stage7, stage8, 8);
  const waiting = `SELECT FROM pg_locks WHERE relation = $1::regclass AND NOT granted AND waitstart < now() - $2::interval`;
  const waitsFor = (table: string, time: string) =>
    waitUntil(
      `a wait for ${table}`,
      60_000,
      async () => (await sql.query('shop', waiting, [table, time]))[0],
    );
  await waitsFor('inventory.products', '0 s');
  const locked = opponent.query('LOCK account.accounts IN ROW EXCLUSIVE MODE');
  // A session looks for a deadlock once, after a second.
  await Promise.race([locked, waitsFor('account.accounts', '1.2 s').catch(() => undefined)]);
  await delaying.end();
  await locked;
  await opponent.end();

  expect(await carrying).toMatchObject({
    outcome: 'copied',
    ownObjects: [
      'column account.accounts.is_vip in shop',
      'constraint account.accounts.modest in shop',
      'table account.notes in shop',
      'sequence account.notes_id_seq in shop',
      'index orders.orders.by_day in shop',
      'view public.sales in shop',
    ],
  });
  const { objects } = await readNewShop(sql, 'last');
  expect(await findOwnObjects(sql, Object.values(stage8).flat(), objects)).toEqual([]);
});

it('finds the rows of the source in the targets, and those that only one database has', async () => {
  expect(await findMissingRows(sql, ['shop'], Object.values(stage8).flat())).toEqual([]);
  expect(await findMissingRows(sql, ['shop'], ['last'])).toEqual([
    '20 rows of account.accounts in shop',
    '21 rows of orders.orders in shop',
  ]);
});

it('has put each order into the shard of its account, and made the source read-only', async () => {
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
    `${bypassWriteBlock}; UPDATE account.accounts SET balance_minor = 1 WHERE id = '${accounts[0]}'`,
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
