import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Database, Sql, Statement } from '#database/postgres/database.js';
import * as money from '#services/account/adapters/account-statements.js';
import * as stock from '#services/inventory/adapters/stock-statements.js';
import { newAccount, newProduct } from '../integration/branch-fixtures.js';
import { newPostgresForTest, type PostgresForTest } from '../integration/postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(120_000);

const addedRows = 2_000;
const maxRowsRead = 50;

const grow: Statement<never> = {
  name: 'test-grow',
  text: `
    WITH added AS (SELECT gen_random_uuid() AS id FROM generate_series(1, $1::int)), product AS (
      INSERT INTO inventory.products (sku, name, price_minor, initial, available) SELECT 'A' || id, '', 1, 1, 1 FROM added
    ), stock_fence AS (INSERT INTO inventory.fence SELECT id, 0, 'cancelled' FROM added
    ), money_fence AS (INSERT INTO account.fence SELECT id, 0, 'cancelled' FROM added
    ), entry AS (
      INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor) SELECT id, 0, 'debit', id, 1 FROM added
    ), movement AS (INSERT INTO inventory.movements SELECT id, 0, 'taken', 'A' || id, 1 FROM added)
    INSERT INTO account.accounts (id, owner, password_hash, opening_balance_minor, balance_minor)
    SELECT id, id, '', 0, 0 FROM added`,
};
const countReads: Statement<{ name: string; rows: number }> = {
  name: 'test-count-reads',
  text: `
    SELECT oid::regclass::text AS name, pg_stat_get_xact_tuples_returned(oid)::int AS rows FROM pg_class
    WHERE relnamespace IN ('inventory'::regnamespace, 'account'::regnamespace)`,
};

describe('the plans of the statements for batches', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let sku: string;
  let account: string;

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('shop', ['account', 'inventory']);
    [sku, account] = [await newProduct(database, 100), await newAccount(database, 100)];
  });
  afterAll(() => postgres.remove());

  /** Runs a saga with its compensation, and a transaction of TCC. */
  async function runSteps(sql: Sql): Promise<void> {
    const item = [[1], [sku], [1], [100]];
    const amount = [[account], [1]];
    for (const [first, second, values] of [
      [stock.take, stock.cancel, item],
      [stock.putAside, stock.confirm, item],
      [money.debit, money.cancel, amount],
      [money.hold, money.confirm, amount],
    ] as const) {
      const keys = [[randomUUID()], [0]];
      expect(await sql.run(first, [...keys, ...values])).toMatchObject([{ code: null }]);
      expect(await sql.run(second, keys)).toHaveLength(1);
    }
  }

  it.each([0, addedRows])(
    'read few rows of tables that have grown (%i rows added before the plan)',
    async (count) => {
      await database.run(grow, [count]);
      await database.command('analyze', 'ANALYZE');
      await database.transaction(async (sql) => {
        await runSteps(sql);
        await sql.run(grow, [addedRows]);
        const before = new Map((await sql.run(countReads, [])).map(({ name, rows }) => [name, rows]));
        await runSteps(sql);
        const reads = (await sql.run(countReads, [])).map(({ name, rows }) => ({
          name,
          rows: rows - (before.get(name) ?? 0),
        }));
        expect(reads.filter(({ rows }) => rows > maxRowsRead)).toEqual([]);
      });
    },
  );
});
