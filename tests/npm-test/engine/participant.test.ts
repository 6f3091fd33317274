import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Branch } from '#transactions/branches/branch.js';
import type { Participant } from '#transactions/participant/participant.js';
import { requirePreparedTransactions } from '#transactions/participant/prepared-transactions.js';
import type { Database } from '#database/postgres/database.js';
import type { Phase } from '#protocols/commit/phases.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import {
  balanceOf,
  debit,
  heldOf,
  newAccount,
  newBranch,
  newProduct,
  reserve,
  stockOf,
} from '../../system/integration/branch-fixtures.js';
import {
  ask,
  newBareParticipantForTest,
  newParticipantForTest,
} from '../../system/integration/participant-for-test.js';
import {
  newOwnPostgresForTest,
  newPostgresForTest,
  type PostgresForTest,
} from '../../system/integration/postgres-for-test.js';
import { waitUntil } from '../../system/e2e/wait-until.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);
const actions = ['debitAccount', 'reserveStock', 'confirmOrder'] as const;

describe('a participant', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let participant: Participant;

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('shop', ['account', 'inventory', 'orders']);
    participant = newParticipantForTest(database);
  });
  afterAll(() => postgres.remove());

  const tell = (phase: Phase, action: Branch, gid: string = randomUUID()): Promise<string> =>
    ask(participant, { gid, action, phase });

  it('finds its prepared branch when a request is repeated as a first attempt', async () => {
    const branch = await newBranch.debitAccount(database, false);
    expect(await ask(participant, { ...branch, phase: 'prepare' })).toBe('done');
    // After a crash, a caller starts with attempt 1. The fence is locked, and must not count as missing.
    expect(await ask(participant, { ...branch, phase: 'prepare' })).toBe('done');
    expect(await ask(participant, { ...branch, phase: 'prepare', attempt: 2 })).toBe('done');
    expect(await ask(participant, { ...branch, phase: 'commit' })).toBe('done');
    expect(await branch.effects()).toBe(1);
  });

  it('does not vote yes after a failed transaction', async () => {
    const broken = newBareParticipantForTest(database);
    broken.register({
      ...confirmOrder,
      // The statement fails unnoticed, and PREPARE TRANSACTION then rolls back without an error.
      apply: async (sql) => {
        await sql.run({ name: 'test-fails', text: 'SELECT 1 / 0' }, []).catch(() => undefined);
        return [{ result: 'applied', fresh: true }];
      },
    });
    const { gid, action } = await newBranch.confirmOrder(database, false);
    expect(await ask(broken, { gid, action, phase: 'prepare' })).toBe('silent');
    expect(await ask(broken, { gid, action, phase: 'commit' })).toBe('unknown-transaction');
  });

  it('responds to one of two identical concurrent messages', async () => {
    const branch = await newBranch.debitAccount(database, false);
    const answers = await Promise.all([1, 2].map(() => ask(participant, { ...branch, phase: 'apply' })));
    expect(answers.sort()).toEqual(['done', 'silent']);
    expect(await branch.effects()).toBe(1);
  });

  it.each(actions)('applies %s once when two instances get it at the same time', async (name) => {
    const branch = await newBranch[name](database, false);
    const copies = [participant, newParticipantForTest(database)];
    const answers = await Promise.all(copies.map((copy) => ask(copy, { ...branch, phase: 'apply' })));
    expect(answers).toEqual(['done', 'done']);
    expect(await branch.effects()).toBe(1);
  });

  it.each(actions)('undoes or prevents %s when a cancel arrives during its execution', async (name) => {
    const branch = await newBranch[name](database, false);
    await Promise.all([
      ask(participant, { ...branch, phase: 'apply' }),
      ask(newParticipantForTest(database), { ...branch, phase: 'cancel' }),
    ]);
    // A confirmed order is final: it is the last branch of its saga, and no later step can fail.
    const left = await branch.effects();
    const cancelled = name === 'confirmOrder' && left === 1 ? 'contradiction' : 'done';
    expect(await ask(participant, { ...branch, phase: 'cancel' })).toBe(cancelled);
    if (name === 'confirmOrder') return;
    expect(await branch.effects()).toBe(0);
    expect(await ask(participant, { ...branch, phase: 'apply' })).toBe('cancelled');
  });

  describe.each(['apply', 'try'] as const)('%s, while it waits for the lock of its row', (phase) => {
    /** Commits `update` only after the branch has begun to wait for its row. */
    async function tellDuring(update: string, key: string, branch: Branch): Promise<string> {
      const waiting = {
        name: 'test-waiting',
        text: "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'",
      };
      const { told } = await database.session(async (session) => {
        await session.command('BEGIN');
        await session.run({ name: `test-${key}`, text: update }, [key]);
        const response = tell(phase, branch);
        await waitUntil('the wait for the lock', 30_000, async () => (await database.run(waiting, []))[0]);
        await session.command('COMMIT');
        return { told: response };
      });
      return told;
    }

    it('spends money that arrives', async () => {
      const id = await newAccount(database, 0);
      const update = 'UPDATE account.accounts SET balance_minor = 100 WHERE id = $1';
      expect(await tellDuring(update, id, debit(id, 70))).toBe('done');
      expect((await balanceOf(database, id)) - (await heldOf(database, id))).toBe(30);
    });

    it('spends money whose hold is released', async () => {
      const id = await newAccount(database, 100);
      expect(await tell('try', debit(id, 100))).toBe('done');
      const update = 'UPDATE account.accounts SET held_minor = 0 WHERE id = $1';
      expect(await tellDuring(update, id, debit(id, 70))).toBe('done');
      expect((await balanceOf(database, id)) - (await heldOf(database, id))).toBe(30);
    });

    it('takes stock that is returned', async () => {
      const sku = await newProduct(database, 0);
      const update = 'UPDATE inventory.products SET available = 5 WHERE sku = $1';
      expect(await tellDuring(update, sku, reserve({ sku, quantity: 2, priceMinor: 100 }))).toBe('done');
      expect((await stockOf(database, sku)).available).toBe(3);
    });
  });

  it('rejects a message without a transaction', async () => {
    const { action } = await newBranch.debitAccount(database, false);
    expect(await tell('apply', action, 'not-a-uuid')).toBe('invalid-message');
    expect(await tell('prepare', action, "'; DROP TABLE account.accounts; --")).toBe('invalid-message');
  });

  it('rejects an unknown account', async () => {
    expect(await tell('apply', debit(randomUUID(), 1))).toBe('unknown-account');
  });

  it('takes all items of an order or none', async () => {
    const [one, other] = [await newProduct(database, 5), await newProduct(database, 1)];
    const items = [one, other].map((sku) => ({ sku, quantity: 2, priceMinor: 100 }));
    expect(await tell('apply', reserve(...items))).toBe('out-of-stock');
    const missing = { sku: `TEST-${randomUUID()}`, quantity: 1, priceMinor: 100 };
    expect(await tell('apply', reserve({ sku: one, quantity: 2, priceMinor: 100 }, missing))).toBe(
      'unknown-sku',
    );
    for (const priceMinor of [99, 101])
      expect(await tell('apply', reserve({ sku: one, quantity: 2, priceMinor }))).toBe('price-changed');
    expect(await stockOf(database, one)).toEqual({ available: 5, sold: 0 });
    expect(await stockOf(database, other)).toEqual({ available: 1, sold: 0 });
  });

  it('debits one account 64 times concurrently, down to a balance of zero', async () => {
    const account = await newAccount(database, 40 * 25);
    const answers = await Promise.all(Array.from({ length: 64 }, () => tell('apply', debit(account, 25))));
    expect(answers.filter((answer) => answer === 'done')).toHaveLength(40);
    expect(answers.filter((answer) => answer === 'insufficient-funds')).toHaveLength(24);
    expect(await balanceOf(database, account)).toBe(0);
  });

  it('reserves the same products 64 times concurrently, in opposite orders, without a deadlock', async () => {
    const skus = await Promise.all([
      newProduct(database, 40),
      newProduct(database, 64),
      newProduct(database, 64),
    ]);
    const items = skus.map((sku) => ({ sku, quantity: 1, priceMinor: 100 }));
    const answers = await Promise.all(
      Array.from({ length: 64 }, (_, i) =>
        tell('apply', reserve(...(i % 2 === 0 ? items : items.toReversed()))),
      ),
    );
    expect(answers.filter((answer) => answer === 'done')).toHaveLength(40);
    expect(answers.filter((answer) => answer === 'out-of-stock')).toHaveLength(24);
    const [first, ...others] = await Promise.all(skus.map((sku) => stockOf(database, sku)));
    expect(first).toEqual({ available: 0, sold: 40 });
    expect(others).toEqual([1, 2].map(() => ({ available: 24, sold: 40 })));
  });

  it('reserves and releases the same products 64 times concurrently, and restores the stock', async () => {
    const skus = await Promise.all([newProduct(database, 64), newProduct(database, 64)]);
    const items = skus.map((sku) => ({ sku, quantity: 1, priceMinor: 100 }));
    const answers = await Promise.all(
      Array.from({ length: 64 }, async (_, i) => {
        const action = reserve(...(i % 2 === 0 ? items : items.toReversed()));
        const gid = randomUUID();
        return [await tell('apply', action, gid), await tell('cancel', action, gid)];
      }),
    );
    expect(answers.flat().filter((answer) => answer !== 'done')).toEqual([]);
    expect(await stockOf(database, skus[0] ?? '')).toEqual({ available: 64, sold: 0 });
    expect(await stockOf(database, skus[1] ?? '')).toEqual({ available: 64, sold: 0 });
  });

  it('commits 64 concurrent prepared debits of one account', async () => {
    const account = await newAccount(database, 40 * 25);
    const answers = await Promise.all(
      Array.from({ length: 64 }, async () => {
        const [gid, action] = [randomUUID(), debit(account, 25)];
        const vote = await tell('prepare', action, gid);
        return vote === 'done' ? tell('commit', action, gid) : vote;
      }),
    );
    expect(answers.filter((answer) => answer === 'done')).toHaveLength(40);
    expect(answers.filter((answer) => answer === 'insufficient-funds')).toHaveLength(24);
    expect(await balanceOf(database, account)).toBe(0);
  });
});

describe('a participant on a server without prepared transactions', () => {
  let postgres: PostgresForTest;
  let database: Database;

  beforeAll(async () => {
    postgres = await newOwnPostgresForTest(0);
    database = await postgres.open('shop', ['account', 'inventory', 'orders']);
  });
  afterAll(() => postgres.remove());

  it.each(['prepare', 'can-commit'] as const)(
    'votes no when it is told to %s, and says why',
    async (phase) => {
      const branch = await newBranch.debitAccount(database, false);
      const participant = newParticipantForTest(database);
      expect(await ask(participant, { ...branch, phase })).toBe('prepared-transactions-off');
      expect(await ask(participant, { ...branch, phase: 'abort' })).toBe('done');
      expect(await branch.effects()).toBe(0);
    },
  );

  it.each(['2pc', '3pc'] as const)(
    'does not start where orders are %s, and says what to change',
    async (name) => {
      await expect(requirePreparedTransactions(database, name)).rejects.toThrow(/max_prepared_transactions/);
    },
  );

  it('starts if orders do not need them', async () => {
    await expect(requirePreparedTransactions(database, 'saga')).resolves.toBeUndefined();
  });
});
