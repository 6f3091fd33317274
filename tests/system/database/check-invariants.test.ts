import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import { SummarizeReply } from '#generated/tristate/audit/v1/audit.js';
import { PreparedTransactions } from '#transactions/participant/prepared-transactions.js';
import { ThreePhaseBranches } from '#transactions/participant/three-phase-branches.js';
import type { Database } from '#database/postgres/database.js';
import { AccountAudit } from '#services/account/adapters/account-audit.js';
import { InventoryAudit } from '#services/inventory/adapters/inventory-audit.js';
import { OrderAudit } from '#services/order/adapters/order-audit.js';
import { checkInvariants } from '#services/control-plane/domain/check-invariants.js';
import { assessDamage } from '#experiments/trial/damage.js';
import { checkIfAvailable } from '#services/control-plane/domain/invariant-monitor.js';
import { blockTargetWrites, removeWriteBlocks } from '#database/evolve/write-block.js';
import { pastOrdersSql } from '../../../bench/verify/past-orders.js';
import { waitUntil } from '../e2e/wait-until.js';
import {
  confirm,
  debit,
  newAccount,
  newPendingOrder,
  newProduct,
  reserve,
} from '../integration/branch-fixtures.js';
import { ask, newParticipantForTest } from '../integration/participant-for-test.js';
import { newPostgresForTest, type PostgresForTest } from '../integration/postgres-for-test.js';
import { newShopForTest } from './shop-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

const deadlineMs = 60_000;

const tables = [
  'account.accounts',
  'account.entries',
  'account.fence',
  'account.holds',
  'account.three_phase',
  'inventory.products',
  'inventory.movements',
  'inventory.fence',
  'inventory.reservations',
  'orders.orders',
];

/** Consistent data passes, and manipulated data violates each invariant. */
describe('the invariants', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let gid: string;

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('shop', ['account', 'inventory', 'orders']);
  });
  afterAll(() => postgres.remove());

  beforeEach(async () => {
    await doctor(`TRUNCATE ${tables.join()}`);
    const shop = newShopForTest(database);
    const [account, poor] = [await newAccount(database, 10_000), await newAccount(database, 1)];
    const [mug, lamp] = [await newProduct(database, 5, 990), await newProduct(database, 5, 500)];
    const confirmed = await shop.place(account, { [mug]: 2, [lamp]: 1 });
    await shop.place(account, { [lamp]: 1 });
    await shop.place(poor, { [mug]: 1 });
    if (confirmed.result === 'placed') gid = confirmed.order.id;
  });

  let doctored = 0;
  const doctor = (text: string, values: readonly unknown[] = []): Promise<unknown> =>
    database.run({ name: `doctor-${++doctored}`, text }, values);

  const newBooks = () => ({
    account: new AccountAudit(database),
    inventory: new InventoryAudit(database),
    order: new OrderAudit(database),
  });

  const brokenInvariants = async (): Promise<string[]> => {
    const { ok, laws } = await checkInvariants(newBooks(), 0);
    const broken = laws.filter((invariant) => !invariant.ok).map(({ name }) => name);
    expect(ok).toBe(broken.length === 0);
    return broken;
  };

  const money = 'balances and confirmed orders add up to the opening balances';
  const entries = 'account: balances and entries add up to the opening balances';
  const balances = 'account: the balance of each account is what its entries and transfers say';
  const oneDebit = 'every CONFIRMED order has exactly one debit of its total, and every debit such an order';
  const items = 'every CONFIRMED order took exactly its items, and everything taken has such an order';
  const stock = 'inventory: available, reserved and sold add up to the initial stock';
  const movements = 'inventory: what is sold is what the movements say';

  it.each([
    ['2^53', 9_010, 10n ** 12n],
    ['2^63', 20, 10n ** 18n],
  ])('hold, and miss no cent, when the balances add up to more than %s', async (_, count, eachMinor) => {
    await doctor(
      `INSERT INTO account.accounts (id, owner, password_hash, opening_balance_minor, balance_minor)
       SELECT gen_random_uuid(), 'rich-' || number, '', $2, $2 FROM generate_series(1, $1) AS number`,
      [count, String(eachMinor)],
    );
    const books = newBooks();
    const summarize = books.account.summarize.bind(books.account);
    books.account.summarize = async (request) =>
      SummarizeReply.decode(SummarizeReply.encode(await summarize(request)).finish());
    const expected = String(BigInt(count) * eachMinor + 10_001n);
    const sound = await checkInvariants(books, 0);
    expect([sound.ok, sound.laws[0]]).toMatchObject([true, { expected, actual: expected }]);
    await doctor(`UPDATE account.accounts SET balance_minor = balance_minor - 1 WHERE owner = 'rich-1'`);
    const actual = String(BigInt(expected) - 1n);
    expect((await checkInvariants(books, 0)).laws[0]).toMatchObject({ ok: false, expected, actual });
  });

  it('hold for a shop whose orders went right', async () => {
    expect(await brokenInvariants()).toEqual([]);
  });

  it('count every damaged order of several pages, in replies of a limited size', async () => {
    for (const sql of Object.values(pastOrdersSql({ from: 1, to: 11_000, startMs: 1e12, apartMs: 5_000 })))
      await database.command('past', sql);
    expect(await brokenInvariants()).toEqual([]);
    const account = new AccountAudit(database);
    const replies = jest.spyOn(account, 'readPage');
    const books = { account, inventory: new InventoryAudit(database), order: new OrderAudit(database) };
    // More debits without an order than a page holds, and the last order of a page without its stock.
    await doctor(
      'DELETE FROM orders.orders WHERE id IN (SELECT id FROM orders.orders ORDER BY id OFFSET 5000 LIMIT 5500)',
    );
    await doctor(
      'DELETE FROM inventory.movements WHERE gid = (SELECT id FROM orders.orders ORDER BY id OFFSET 4999 LIMIT 1)',
    );
    await doctor(
      `INSERT INTO inventory.movements SELECT repeat(digit, 32)::uuid, 0, 'taken', 'PAST-1', 1 FROM unnest('{0,f}'::text[]) AS digit`,
    );
    const [sum, debits, takings] = (await checkInvariants(books, 0)).laws;
    expect(Number(sum?.expected) - Number(sum?.actual)).toBe(550_000);
    expect(debits?.actual).toMatch(/^5500 exceptions: .* and 5495 more$/);
    expect(takings?.actual).toMatch(/^5503 exceptions/);
    expect([sum, debits, takings].map((invariant) => [invariant.orders, invariant.gids.length])).toEqual([
      [5_500, 1_000],
      [5_500, 1_000],
      [5_503, 1_000],
    ]);
    // `assessDamage`, which experiments use, must count each damaged order once, although most of these orders violate
    // three invariants.
    const control = { invariants: (_waitMs, maxGids) => checkInvariants(books, 0, maxGids) };
    expect((await assessDamage(control, undefined)).invariants.damagedOrders).toBe(5_503);
    const pages = await Promise.all(
      replies.mock.results.map(({ value }) => value as Promise<{ entries: string }>),
    );
    expect(Math.max(...pages.map(({ entries }) => entries.split('\n').length))).toBe(5_000);
  });

  it('miss money', async () => {
    await doctor(
      'UPDATE account.accounts SET balance_minor = balance_minor - 1 WHERE opening_balance_minor = 10000',
    );
    expect(await brokenInvariants()).toEqual([money, entries, balances]);
  });

  it('see money that was taken from the wrong account', async () => {
    await doctor(
      'UPDATE account.accounts SET balance_minor = balance_minor + CASE opening_balance_minor WHEN 1 THEN -1 ELSE 1 END',
    );
    expect(await brokenInvariants()).toEqual([balances]);
  });

  it('see wrong totals on which all services agree', async () => {
    await doctor(`UPDATE orders.orders SET items = jsonb_set(items, '{0,priceMinor}', '7')`);
    expect((await checkInvariants(newBooks(), 0)).laws.filter(({ ok }) => !ok)).toMatchObject([
      {
        name: 'order: the total of every CONFIRMED order is the sum of its items',
        orders: 2,
        gids: expect.arrayContaining([gid]),
      },
    ]);
  });

  it('see an order that was debited twice', async () => {
    await doctor(
      'UPDATE account.accounts SET balance_minor = balance_minor - 2480 WHERE opening_balance_minor = 10000',
    );
    await doctor(
      `INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
       SELECT gid, 9, kind, account_id, amount_minor FROM account.entries WHERE gid = $1`,
      [gid],
    );
    expect(await brokenInvariants()).toEqual([money, oneDebit]);
  });

  it('see a debit without an order', async () => {
    await doctor(
      'UPDATE account.accounts SET balance_minor = balance_minor - 100 WHERE opening_balance_minor = 10000',
    );
    await doctor(
      `INSERT INTO account.entries (gid, branch, kind, account_id, amount_minor)
       SELECT $1, 1, 'debit', account_id, 100 FROM account.entries LIMIT 1`,
      [randomUUID()],
    );
    expect(await brokenInvariants()).toEqual([money, oneDebit]);
  });

  it('see an order that was confirmed without a debit', async () => {
    await doctor('DELETE FROM account.entries WHERE gid = $1', [gid]);
    await doctor(
      'UPDATE account.accounts SET balance_minor = balance_minor + 2480 WHERE opening_balance_minor = 10000',
    );
    expect(await brokenInvariants()).toEqual([money, oneDebit]);
  });

  it('see a rejected order that kept the money and the stock', async () => {
    await doctor(`UPDATE orders.orders SET status = 'REJECTED', code = 'out-of-stock' WHERE id = $1`, [gid]);
    expect(await brokenInvariants()).toEqual([money, oneDebit, items]);
  });

  it('miss a movement of stock', async () => {
    await doctor('DELETE FROM inventory.movements WHERE gid = $1', [gid]);
    expect(await brokenInvariants()).toEqual([items, movements]);
  });

  it('see another quantity taken than was ordered', async () => {
    await doctor('UPDATE inventory.movements SET quantity = quantity + 1 WHERE gid = $1', [gid]);
    await doctor(
      `UPDATE inventory.products SET available = available - 1, sold = sold + 1
       WHERE sku IN (SELECT sku FROM inventory.movements WHERE gid = $1)`,
      [gid],
    );
    expect(await brokenInvariants()).toEqual([items]);
  });

  it('miss stock', async () => {
    await doctor('UPDATE inventory.products SET available = available - 1 WHERE price_minor = 990');
    const { laws } = await checkInvariants(newBooks(), 0);
    expect(laws.filter(({ ok }) => !ok)).toMatchObject([{ name: stock, expected: '2 skus', extent: 1 }]);
  });

  it('see an order that stays PENDING', async () => {
    const old = `
      INSERT INTO orders.orders (id, account_id, idempotency_key, request_hash, protocol, status, items, created_at)
      VALUES (gen_random_uuid(), gen_random_uuid(), 'lost', '', 'saga', 'PENDING', '[]', now() - $1 * interval '1 s')`;
    await doctor(old.replace('lost', 'young'), [20]);
    expect(await brokenInvariants()).toEqual([]);
    await doctor(old, [31]);
    expect(await brokenInvariants()).toEqual(['order: no order is PENDING for more than 30 s']);
  });

  it('do not take a new order for an old one when the clock of its service is behind', async () => {
    await newPendingOrder(database, randomUUID(), new Date(Date.now() - 60_000));
    expect(await brokenInvariants()).toEqual([]);
  });

  it('see a transaction that is left prepared', async () => {
    const message = { gid: randomUUID(), action: debit(await newAccount(database, 100), 10) };
    const participant = newParticipantForTest(database);
    expect(await ask(participant, { ...message, phase: 'prepare' })).toBe('done');
    try {
      await waitUntil('the invariant fails', deadlineMs, async () =>
        (await brokenInvariants()).length > 0 ? true : undefined,
      );
      // The transaction may have reached its age during that check, after some services had answered.
      const broken = await brokenInvariants();
      // All services have the same database here.
      const invariant = 'no transaction is left prepared for more than 5 s';
      expect(broken).toEqual([`account: ${invariant}`, `inventory: ${invariant}`, `order: ${invariant}`]);
    } finally {
      await ask(participant, { ...message, phase: 'abort' });
    }
    expect(await brokenInvariants()).toEqual([]);
  });

  it('do not mind what is held for an order, and see it when it was forgotten', async () => {
    const participant = newParticipantForTest(database);
    const held = { gid: randomUUID(), action: debit(await newAccount(database, 100), 10) };
    const item = { sku: await newProduct(database, 5), quantity: 2, priceMinor: 100 };
    const reserved = { gid: randomUUID(), action: reserve(item) };
    for (const branch of [held, reserved])
      expect(await ask(participant, { ...branch, phase: 'try' })).toBe('done');
    expect(await brokenInvariants()).toEqual([]);
    await doctor(`UPDATE account.holds SET at = at - interval '11 s'`);
    await doctor(`UPDATE inventory.reservations SET at = at - interval '11 s'`);
    expect(await brokenInvariants()).toEqual([
      'account: no hold is left undecided for more than 10 s',
      'inventory: no reservation is left undecided for more than 10 s',
    ]);
    await doctor('DELETE FROM account.holds');
    await doctor('DELETE FROM inventory.reservations');
    expect(await brokenInvariants()).toEqual([
      'account: what is held of each account is what its holds say',
      'inventory: what is reserved is what the reservations say',
    ]);
  });

  describe('in the periodic check', () => {
    /** Returns books whose replica runs its statements with `run`, and the names of the statements on the primary. */
    const newBooksWithReplica = (run) => {
      const onPrimary = [];
      const primary = {
        members: { synchronous: 'none', replicas: () => [{ run }] },
        run: (statement, values) => (onPrimary.push(statement.name), database.run(statement, values)),
      };
      const books = {
        account: new AccountAudit(primary),
        inventory: new InventoryAudit(primary),
        order: new OrderAudit(primary),
      };
      return { books, onPrimary };
    };

    it('read only a replica, apart from the prepared transactions and the signs of life', async () => {
      const { books, onPrimary } = newBooksWithReplica((...query) => database.run(...query));
      expect(await checkIfAvailable(books, undefined)).toMatchObject({ ok: true });
      expect(onPrimary.filter((name) => !/audit-prepared|retention|latest/.test(name))).toEqual([]);
    });

    it('hold although a replica shows a violation that the primary does not have', async () => {
      const { books, onPrimary } = newBooksWithReplica(async (statement, values) => {
        const rows = await database.run(statement, values);
        return statement.name === 'account-totals' ? [{ ...rows[0], balances: 0 }] : rows;
      });
      expect(await checkIfAvailable(books, undefined)).toMatchObject({ ok: true });
      expect(onPrimary).toContain('account-totals');
    });

    it('show a violation although the replica cancels every statement', async () => {
      const { books } = newBooksWithReplica(() => Promise.reject(new Error('conflict with recovery')));
      await doctor('UPDATE account.accounts SET balance_minor = balance_minor + 1');
      expect(await checkIfAvailable(books, undefined)).toMatchObject({ ok: false });
    });

    it('are unknown while the coordinator hangs, and the error names it', async () => {
      const log = { readProgress: () => new Promise(() => undefined) };
      await expect(checkIfAvailable(newBooks(), log)).rejects.toThrow('coordinator did not respond');
    });

    it('are unknown while evolve copies into the database', async () => {
      const connections = { inEach: (_, sqlOf) => database.command('write-block', sqlOf('shop')) };
      await blockTargetWrites(connections, {
        targets: ['shop'],
        tables: new Map([['shop', [{ name: 'account.entries' }]]]),
      });
      try {
        await expect(checkIfAvailable(newBooks(), undefined)).rejects.toMatchObject({
          code: 'upstream-unavailable',
        });
      } finally {
        await removeWriteBlocks(connections, ['shop']);
      }
      // `blockTargetWrites` has emptied the table of debits, so the check fails once the write block is gone. This shows
      // why the check must refuse to run on the target of an unfinished copy.
      expect(await checkIfAvailable(newBooks(), undefined)).toMatchObject({ ok: false });
    });
  });

  describe('with a service that fails once', () => {
    const checkAfter = (error: Error, waitMs: number) => {
      const books = newBooks();
      jest.spyOn(books.inventory, 'summarize').mockRejectedValueOnce(error);
      return checkInvariants(books, waitMs);
    };

    it.each(['upstream-unavailable', 'no-primary'] as const)('are checked again after %s', async (code) => {
      expect(await checkAfter(new Problem(code), deadlineMs)).toMatchObject({ ok: true });
    });

    it('are not checked again when the time is over', async () => {
      const error = new Problem('upstream-unavailable');
      await expect(checkAfter(error, 0)).rejects.toBe(error);
    });

    it('are not checked again after an error that waiting cannot cure', async () => {
      const error = new Problem('internal');
      await expect(checkAfter(error, deadlineMs)).rejects.toBe(error);
    });
  });

  it('see an order of three-phase commit whose branches decided differently, until it is repaired', async () => {
    const participant = newParticipantForTest(database);
    const key = { gid: await newPendingOrder(database), branch: 0 };
    const branch = { gid: key.gid, action: confirm };
    expect(await ask(participant, { ...branch, phase: 'can-commit' })).toBe('done');
    const alone = new ThreePhaseBranches(database, new PreparedTransactions(database));
    expect(await alone.decideAlone(key, participant.handler(confirm.action))).toBe('aborted');
    const [account, sku] = [await newAccount(database, 100), await newProduct(database, 5)];
    const others = [debit(account, 100), reserve({ sku, quantity: 1, priceMinor: 100 })];
    for (const [index, action] of others.entries()) {
      for (const phase of ['can-commit', 'pre-commit', 'do-commit'] as const)
        expect(await ask(participant, { gid: key.gid, branch: index + 1, action, phase })).toBe('done');
    }
    await doctor('UPDATE orders.orders SET total_minor = 100, account_id = $2, items = $3 WHERE id = $1', [
      key.gid,
      account,
      JSON.stringify([{ sku, quantity: 1, priceMinor: 100 }]),
    ]);
    expect(await brokenInvariants()).toEqual([money, oneDebit, items]);
    expect(await ask(participant, { ...branch, phase: 'redo' })).toBe('done');
    expect(await brokenInvariants()).toEqual([]);
  });
});
