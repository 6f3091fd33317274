import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Database, Statement } from '#database/postgres/database.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { Participant } from '#transactions/participant/participant.js';
import type { Phase } from '#protocols/commit/phases.js';
import { batching } from '#service-kit/config/batching.js';
import { Trace } from '#service-kit/trace/trace.js';
import {
  balanceOf,
  debit,
  newAccount,
  newProduct,
  reserve,
  stockOf,
} from '../../system/integration/branch-fixtures.js';
import { ask, newParticipantForTest } from '../../system/integration/participant-for-test.js';
import { newPostgresForTest, type PostgresForTest } from '../../system/integration/postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

const fillSold: Statement<never> = {
  name: 'test-fill-sold',
  text: 'UPDATE inventory.products SET sold = 2147483647 WHERE sku = $1',
};
const lockProduct: Statement<never> = {
  name: 'test-lock-product',
  text: 'SELECT FROM inventory.products WHERE sku = $1 FOR UPDATE',
};
const countFenceScans: Statement<unknown> = {
  name: 'test-fence-scans',
  text: "SELECT pg_stat_get_xact_numscans('inventory.fence'::regclass)",
};
const lockFenceNow: Statement<never> = {
  name: 'test-lock-fence',
  text: 'SELECT FROM inventory.fence WHERE gid = $1 FOR UPDATE NOWAIT',
};
const findWaiting: Statement<unknown> = {
  name: 'test-find-waiting',
  text: "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'",
};
/** Ends the connections that wait for a lock. */
const cutWaiting: Statement<{ cut: boolean }> = {
  name: 'test-cut-waiting',
  text: `SELECT pg_terminate_backend(pid) AS cut FROM pg_stat_activity
         WHERE datname = current_database() AND wait_event_type = 'Lock'`,
};

describe('a batch of branches', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let participant: Participant;
  /** Maps each transaction id (gid) to the size of the batch that last changed the transaction's branch. */
  const sizes = new Map<string, number>();

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('shop', ['account', 'inventory', 'orders']);
    const trace = new Trace('participant-1', ({ gid, what }) => {
      if (what.kind === 'did') sizes.set(gid, what.setSize ?? 1);
    });
    participant = newParticipantForTest(database, { trace });
    // The first message stores the coordinator's term.
    await askAll('cancel', [debit(randomUUID(), 1)]);
  });
  afterEach(() => void (batching.isEnabled = true));
  afterAll(() => postgres.remove());

  /** Sends messages for all branches at once. */
  const askAll = (
    phase: Phase,
    actions: readonly Branch[],
    gids: string[] = actions.map(() => randomUUID()),
  ) => Promise.all(actions.map((action, i) => ask(participant, { phase, action, gid: gids[i] ?? '' })));
  const order = (sku: string, quantity: number): Branch => reserve({ sku, quantity, priceMinor: 100 });

  it.each([
    [true, 12],
    [false, 1],
  ])('with batching %s, has the size %i in each phase of saga and TCC', async (isEnabled, size) => {
    batching.isEnabled = isEnabled;
    const sku = await newProduct(database, 24);
    const actions = Array.from({ length: 12 }, () => order(sku, 1));
    for (const phases of [
      ['apply', 'cancel'],
      ['try', 'confirm'],
    ] as const) {
      const gids = actions.map(() => randomUUID());
      for (const phase of phases) {
        sizes.clear();
        expect(await askAll(phase, actions, gids)).toEqual(actions.map(() => 'done'));
        expect(gids.map((gid) => sizes.get(gid))).toEqual(actions.map(() => size));
      }
    }
    expect((await stockOf(database, sku)).available).toBe(12);
  });

  it.each(['apply', 'try'] as const)('competes for one row in the order of arrival (%s)', async (phase) => {
    const [scarce, account] = [await newProduct(database, 5), await newAccount(database, 500)];
    const quantities = [2, 6, 2, 2, 1, 1];
    const gids = quantities.map(() => randomUUID());
    const answers = await askAll(
      phase,
      quantities.map((quantity) => order(scarce, quantity)),
      gids,
    );
    const right = ['done', 'out-of-stock', 'done', 'out-of-stock', 'done', 'out-of-stock'];
    expect(answers).toEqual(right);
    expect(gids.map((gid) => sizes.get(gid))).toEqual(quantities.map(() => quantities.length));
    expect(
      await askAll(
        phase,
        quantities.map((quantity) => debit(account, quantity * 100)),
      ),
    ).toEqual(right.map((answer) => answer.replace('out-of-stock', 'insufficient-funds')));
    expect((await stockOf(database, scarce)).available).toBe(0);
  });

  it('does not reject an order for items that a rejected order of its batch wanted', async () => {
    const [one, other] = [await newProduct(database, 1), await newProduct(database, 0)];
    const items = [one, other].map((sku) => ({ sku, quantity: 1, priceMinor: 100 }));
    expect(await askAll('apply', [reserve(...items), order(one, 1)])).toEqual(['out-of-stock', 'done']);
  });

  it('gives one effect to a branch that was executed before', async () => {
    const [account, gid] = [await newAccount(database, 1_000), randomUUID()];
    const action = debit(account, 100);
    expect(await ask(participant, { phase: 'apply', action, gid })).toBe('done');
    expect(await askAll('apply', [action, action, action], [randomUUID(), gid, randomUUID()])).toEqual([
      'done',
      'done',
      'done',
    ]);
    expect(await balanceOf(database, account)).toBe(700);
  });

  it('executes all other branches if one fails', async () => {
    const skus = await Promise.all(Array.from({ length: 7 }, () => newProduct(database, 5)));
    const [broken = '', ...others] = skus;
    // One more sold piece exceeds the column's type: the whole statement fails.
    await database.run(fillSold, [broken]);
    const answers = await askAll(
      'apply',
      skus.map((sku) => order(sku, 1)),
    );
    expect(answers).toEqual(['silent', ...others.map(() => 'done')]);
    expect(await stockOf(database, broken)).toMatchObject({ available: 5 });
    for (const sku of others) expect(await stockOf(database, sku)).toEqual({ available: 4, sold: 1 });
  });

  it('does not wait again for a locked row with the other branches', async () => {
    const skus = await Promise.all(Array.from({ length: 4 }, () => newProduct(database, 5)));
    const [locked = '', ...others] = skus;
    let answers: Promise<string[]> | undefined;
    await database.transaction(async (sql) => {
      await sql.run(lockProduct, [locked]);
      answers = askAll(
        'apply',
        skus.map((sku) => order(sku, 1)),
      );
      // The lock is held until all others have their effect.
      for (const sku of others) while ((await stockOf(database, sku)).available === 5);
    });
    expect(await answers).toEqual(skus.map(() => 'done'));
  });

  it('has one effect if its connection is lost, and all messages are repeated', async () => {
    const skus = await Promise.all(Array.from({ length: 5 }, () => newProduct(database, 5)));
    const [locked] = skus;
    const actions = skus.map((sku) => order(sku, 1));
    const gids = actions.map(() => randomUUID());
    await database.transaction(async (sql) => {
      await sql.run(lockProduct, [locked]);
      const answers = askAll('apply', actions, gids);
      while ((await database.run(cutWaiting, [])).length === 0);
      expect(await answers).toEqual(actions.map(() => 'silent'));
    });
    for (let time = 0; time < 2; time += 1)
      expect(await askAll('apply', actions, gids)).toEqual(actions.map(() => 'done'));
    for (const sku of skus) expect(await stockOf(database, sku)).toEqual({ available: 4, sold: 1 });
  });

  it('cancels and confirms the branches of one batch independently', async () => {
    const [sku, account] = [await newProduct(database, 10), await newAccount(database, 1_000)];
    for (const action of [order(sku, 2), debit(account, 200)]) {
      const gids = [randomUUID(), randomUUID(), randomUUID()];
      const actions = gids.map(() => action);
      expect(await askAll('try', actions, gids)).toEqual(['done', 'done', 'done']);
      const [kept = '', ...undone] = gids;
      expect(await askAll('cancel', [action, action], undone)).toEqual(['done', 'done']);
      expect(await askAll('confirm', actions, gids)).toEqual(['done', 'contradiction', 'contradiction']);
      expect(await ask(participant, { phase: 'confirm', action, gid: kept })).toBe('done');
    }
    expect(await stockOf(database, sku)).toEqual({ available: 8, sold: 2 });
    expect(await balanceOf(database, account)).toBe(800);
  });

  it.each([
    ['apply', 'cancel'],
    ['try', 'cancel'],
    ['try', 'confirm'],
  ] as const)('locks no fence while it waits for a product (%s, %s)', async (work, decision) => {
    const [sku, gid] = [await newProduct(database, 5), randomUUID()];
    await askAll(work, [order(sku, 1)], [gid]);
    const { answers } = await database.transaction(async (sql) => {
      await sql.run(lockProduct, [sku]);
      const decided = askAll(decision, [order(sku, 1)], [gid]);
      while ((await database.run(findWaiting, [])).length === 0);
      await sql.run(lockFenceNow, [gid]);
      return { answers: decided };
    });
    expect(await answers).toEqual(['done']);
  });

  it('reads no whole fence, even if it was small when the statement was planned', async () => {
    const sku = await newProduct(database, 5);
    await database.command('analyze', 'ANALYZE inventory.fence');
    await database.transaction(async (sql) => {
      const before = await sql.run(countFenceScans, []);
      const action = order(sku, 1);
      await participant
        .handler(action.action)
        .apply(sql, [{ gid: randomUUID(), branch: 0, payload: action.payload }]);
      expect(await sql.run(countFenceScans, [])).toEqual(before);
    });
  });
});
