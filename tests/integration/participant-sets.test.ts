import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Database, Statement } from '#database/postgres/database.js';
import type { BranchAction } from '#service-kit/participant/branch-handler.js';
import type { Participant } from '#service-kit/participant/participant.js';
import type { Phase } from '#protocols/commit/messages.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { Trace } from '#service-kit/trace/trace.js';
import {
  balanceOf,
  confirm,
  debit,
  newAccount,
  newPendingOrder,
  newProduct,
  reserve,
  stockOf,
} from './branch-fixtures.js';
import { ask, newBareParticipantForTest, newParticipantForTest } from './participant-for-test.js';
import { newPostgresForTest, type PostgresForTest } from './postgres-for-test.js';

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
const listAliases: Statement<unknown> = { name: 'test-aliases', text: 'SELECT 1 FROM inventory.set_aliases' };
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

describe('a set of branches', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let participant: Participant;
  /** Size of the set in which a branch was changed. */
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
  afterAll(() => postgres.remove());

  /** Sends messages for all branches at once. */
  const askAll = (
    phase: Phase,
    actions: readonly BranchAction[],
    gids: string[] = actions.map(() => randomUUID()),
  ) => Promise.all(actions.map((action, i) => ask(participant, { phase, action, gid: gids[i] ?? '' })));
  const order = (sku: string, quantity: number): BranchAction => reserve({ sku, quantity, priceMinor: 100 });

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

  it('does not reject an order for items that a rejected order of its set wanted', async () => {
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

  it('cancels and confirms the branches of one set independently', async () => {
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
      await participant.handler(action).apply(sql, [{ gid: randomUUID(), branch: 0, action }]);
      expect(await sql.run(countFenceScans, [])).toEqual(before);
    });
  });

  describe('of two-phase commit', () => {
    const gidsOf = (count: number): string[] => Array.from({ length: count }, () => randomUUID());
    /** Prepares orders for one piece of a product each, as one set. */
    const prepareAll = async (sku: string, count: number): Promise<string[]> => {
      const gids = gidsOf(count);
      const votes = await askAll(
        'prepare',
        gids.map(() => order(sku, 1)),
        gids,
      );
      expect(votes).toEqual(gids.map(() => 'done'));
      expect(gids.map((gid) => sizes.get(gid))).toEqual(gids.map(() => count));
      return gids;
    };
    const decide = (phase: 'commit' | 'abort', gid: string, by = participant): Promise<string> =>
      ask(by, { phase, gid, action: order('any', 1) });

    it('shares one prepared transaction, which commits after all decisions', async () => {
      const sku = await newProduct(database, 10);
      const gids = await prepareAll(sku, 8);
      const [last = '', ...others] = gids;
      const answers = others.map((gid) => decide('commit', gid));
      expect(await stockOf(database, sku)).toEqual({ available: 10, sold: 0 });
      answers.push(decide('commit', last));
      expect(await Promise.all(answers)).toEqual(gids.map(() => 'done'));
      expect(await stockOf(database, sku)).toEqual({ available: 2, sold: 8 });
      expect(await Promise.all(gids.map((gid) => decide('commit', gid)))).toEqual(gids.map(() => 'done'));
      expect(await decide('abort', last)).toBe('contradiction');
    });

    it('undoes only the branches that were aborted', async () => {
      const sku = await newProduct(database, 10);
      const [first = '', ...others] = await prepareAll(sku, 4);
      const answers = [decide('abort', first), ...others.map((gid) => decide('commit', gid))];
      expect(await Promise.all(answers)).toEqual(['done', 'done', 'done', 'done']);
      expect(await stockOf(database, sku)).toEqual({ available: 7, sold: 3 });
      expect(await decide('abort', first)).toBe('done');
      expect(await decide('commit', first)).toBe('contradiction');
    });

    it('is rolled back if all of its branches were aborted', async () => {
      const sku = await newProduct(database, 10);
      const gids = await prepareAll(sku, 3);
      expect(await Promise.all(gids.map((gid) => decide('abort', gid)))).toEqual(['done', 'done', 'done']);
      expect(await stockOf(database, sku)).toEqual({ available: 10, sold: 0 });
      expect(await askAll('prepare', [order(sku, 1)], gids.slice(0, 1))).toEqual(['cancelled']);
    });

    it('ends if its decisions reach two instances, of which none has prepared it', async () => {
      const sku = await newProduct(database, 10);
      const gids = await prepareAll(sku, 4);
      const instances = [newParticipantForTest(database), newParticipantForTest(database)];
      const answers = gids.map((gid, i) => decide(i === 0 ? 'abort' : 'commit', gid, instances[i % 2]));
      expect(await Promise.all(answers)).toEqual(['done', 'done', 'done', 'done']);
      expect(await stockOf(database, sku)).toEqual({ available: 7, sold: 3 });
    });

    it('carries out a decision that arrives while the set is divided', async () => {
      const [early, late] = [await newPendingOrder(database), await newPendingOrder(database)];
      const dividing = newBareParticipantForTest(database);
      const send = (phase: Phase, gid: string): Promise<string> =>
        ask(dividing, { phase, gid, action: confirm });
      let lateAnswer: Promise<string> | undefined;
      dividing.register('confirmOrder', {
        ...confirmOrder,
        confirm: (sql, branches) => {
          lateAnswer ??= send('commit', late);
          return confirmOrder.confirm(sql, branches);
        },
      });
      await send('abort', await newPendingOrder(database));
      await Promise.all([send('prepare', early), send('prepare', late)]);
      expect([await send('commit', early), await lateAnswer]).toEqual(['done', 'done']);
      expect(await confirmOrder.find(database, { gid: late, branch: 0 })).toEqual({ state: 'applied' });
    });

    it('is found by its alias at any age, while unused aliases expire', async () => {
      const [sku, other] = [await newProduct(database, 64), await newProduct(database, 9)];
      await Promise.all((await prepareAll(other, 9)).map((gid) => decide('abort', gid)));
      await database.command('age', "UPDATE inventory.set_aliases SET at = '-infinity'");
      await database.command('age', "ALTER TABLE inventory.set_aliases ALTER at SET DEFAULT '-infinity'");
      const gids = await prepareAll(sku, 64);
      await Promise.all((await prepareAll(other, 9)).map((gid) => decide('commit', gid)));
      expect(await database.run(listAliases, [])).toHaveLength(1);

      const restarted = newParticipantForTest(database);
      const answers = gids.map((gid, i) => decide(i === 0 ? 'abort' : 'commit', gid, restarted));
      expect(await Promise.all(answers)).toEqual(gids.map(() => 'done'));
      expect(await stockOf(database, sku)).toEqual({ available: 1, sold: 63 });
      expect(await database.run(listAliases, [])).toEqual([]);
    });

    it('undoes an aborted branch after a crash between the commit and the compensation', async () => {
      const sku = await newProduct(database, 10);
      const [first = '', second = ''] = await prepareAll(sku, 2);
      const crashing = newBareParticipantForTest(database);
      crashing.register('reserveStock', {
        ...reserveStock(() => undefined),
        cancel: () => Promise.reject(new Error('crash')),
      });
      const answers = [decide('abort', first, crashing), decide('commit', second, crashing)];
      expect(await Promise.all(answers)).toEqual(['silent', 'silent']);
      expect(await stockOf(database, sku)).toEqual({ available: 8, sold: 2 });
      expect(await decide('abort', first)).toBe('done');
      expect(await decide('commit', second)).toBe('done');
      expect(await stockOf(database, sku)).toEqual({ available: 9, sold: 1 });
    });

    it('rejects no order for stock that an aborted order is about to return', async () => {
      const sku = await newProduct(database, 2);
      const [poor = '', rich = ''] = await prepareAll(sku, 2);
      const crashing = newBareParticipantForTest(database);
      crashing.register('reserveStock', {
        ...reserveStock(() => undefined),
        cancel: () => Promise.reject(new Error('crash')),
      });
      await Promise.all([decide('abort', poor, crashing), decide('commit', rich, crashing)]);
      const next = { phase: 'prepare', action: order(sku, 1), gid: randomUUID() } as const;
      expect(await ask(participant, next)).toBe('silent');
      expect(await decide('abort', poor)).toBe('done');
      expect(await ask(participant, next)).toBe('done');
      expect(await decide('commit', next.gid)).toBe('done');
      expect(await askAll('prepare', [order(sku, 1)])).toEqual(['out-of-stock']);
    });

    it('leaves out rejected branches, which are rejected again later', async () => {
      const [sku, soldOut] = [await newProduct(database, 10), await newProduct(database, 0)];
      const gids = gidsOf(4);
      const actions = gids.map((_, i) => order(i === 1 ? soldOut : sku, 1));
      const right = ['done', 'out-of-stock', 'done', 'done'];
      expect(await askAll('prepare', actions, gids)).toEqual(right);
      expect(await ask(participant, { phase: 'prepare', action: actions[1], gid: gids[1] ?? '' })).toBe(
        'out-of-stock',
      );
      const prepared = gids.filter((_, i) => i !== 1);
      expect(await Promise.all(prepared.map((gid) => decide('commit', gid)))).toEqual([
        'done',
        'done',
        'done',
      ]);
      expect(await stockOf(database, sku)).toEqual({ available: 7, sold: 3 });
    });
  });
});
