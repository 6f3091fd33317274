/**
 * Tests the checks that the launcher's deletion guard runs before it deletes data: which customer data and user-created
 * objects they find in a database, and when the shop's schemas may be dropped.
 */
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import pg from 'pg';
import { Connections } from '#database/evolve/connections.js';
import { findCustomerData } from '#database/evolve/customer-data.js';
import { readNewShop, type NewShop } from '#database/evolve/new-shop.js';
import { findOwnObjects } from '#database/evolve/schema-objects.js';
import { dropShopSchemas } from '#database/evolve/shop-schemas.js';
import { smokeTestAccounts } from '#database/evolve/smoke-test-orders.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

jest.setTimeout(60_000);

const postgres = newPostgresForTest();
const urls = new Map<string, string>();
const sql = new Connections(async (name) => {
  const client = new pg.Client(urls.get(name));
  await client.connect();
  return client;
});
let newShop: NewShop;

beforeAll(async () => {
  urls.set('shop', (await postgres.open('shop', ['account', 'inventory', 'orders'])).connectionString);
  urls.set('log', (await postgres.open('log', ['coordinator'])).connectionString);
  newShop = await readNewShop(sql, 'shop');
});
afterAll(async () => {
  await sql.close();
  await postgres.remove();
});

async function after<T>(database: string, change: string, look: () => Promise<T>): Promise<T> {
  await sql.query(database, `BEGIN; ${change}`);
  try {
    return await look();
  } finally {
    await sql.query(database, 'ROLLBACK');
  }
}

it.each([
  ['shop', 'SELECT', []],
  ['log', 'SELECT', []],
  ['shop', 'CREATE SCHEMA drafts', ['schema drafts in shop']],
  ['shop', `CREATE TYPE public.mood AS ENUM ('calm')`, ['type public.mood in shop']],
  ['shop', 'SELECT lo_create(0)', ['large objects 1 in shop']],
  ['shop', 'CREATE PUBLICATION feed', ['publication feed in shop']],
  ['shop', 'CREATE TABLE public.migrations (run_on date)', ['table public.migrations in shop']],
  ['log', 'CREATE VIEW public.slow AS TABLE coordinator.log', ['view public.slow in log']],
])('names the own objects of %s after %s', async (database, change, expected) => {
  const find = () => findOwnObjects(sql, [database], newShop.objects);
  expect(await after(database, change, find)).toEqual(expected);
});

const logged = (accountId: string) =>
  `INSERT INTO coordinator.log (gid, kind, body) VALUES (gen_random_uuid(), 'begin', '{"accountId": "${accountId}"}')`;
const shipped = (accountId: string) =>
  `CREATE TABLE public.shipments AS SELECT '${accountId}'::uuid AS account_id`;

it.each([
  [
    'a branch list that release 0.4 has left',
    'shop',
    `INSERT INTO orders.added_branches VALUES (gen_random_uuid(), '{}')`,
    [],
  ],
  ['a logged smoke-test order whose database is gone', 'log', logged(smokeTestAccounts[3]), []],
  ['a logged order', 'log', logged(randomUUID()), ['log in log']],
  ["an added service's row of a smoke-test order", 'log', shipped(smokeTestAccounts[0]), []],
  ["an added service's row of an order", 'log', shipped(randomUUID()), ['shipments in log']],
  [
    "a user's table with the name of a bookkeeping table",
    'shop',
    'CREATE TABLE public.fence AS SELECT 1',
    ['fence in shop'],
  ],
])("tells whether %s is customers' data", async (_, database, change, expected) => {
  const find = () => findCustomerData(sql, [database], { ...newShop, seededOwners: [] });
  expect(await after(database, change, find)).toEqual(expected);
});

it("drops the shop's schemas only if nothing else goes with them, and otherwise names the reason", async () => {
  const drop = async () => ({
    kept: await dropShopSchemas(sql, 'shop', newShop.objects),
    hasProducts: await sql.hasTable('shop', 'inventory.products'),
  });
  const keptFor = (object: string) => ({
    kept: [`Kept the shop's schemas in shop, because dropping them would also drop ${object}.`],
    hasProducts: true,
  });
  await sql.query('shop', 'CREATE TABLE public.notes (sku text REFERENCES inventory.products)');
  expect(await drop()).toEqual(keptFor('constraint public.notes.notes_sku_fkey'));
  await sql.query(
    'shop',
    'ALTER TABLE public.notes DROP CONSTRAINT notes_sku_fkey; CREATE TABLE orders.own (id int)',
  );
  expect(await drop()).toEqual(keptFor('table orders.own'));
  await sql.query('shop', 'DROP TABLE orders.own');
  expect(await drop()).toEqual({ kept: [], hasProducts: false });
  expect(await sql.hasTable('shop', 'public.notes')).toBe(true);
});
