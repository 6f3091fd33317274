import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Database } from '#database/postgres/database.js';
import type { Phase } from '#protocols/commit/phases.js';
import type { Branch } from '#transactions/branches/branch.js';
import { branchesOfBatch } from '#transactions/participant/legacy-batches.js';
import { threePhaseName } from '#transactions/participant/three-phase-branches.js';
import { twoPhaseName } from '#transactions/participant/two-phase-branches.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { confirmOrder } from '#services/order/adapters/confirm-order.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import {
  confirm,
  newPendingOrder,
  newProduct,
  reserve,
  stockOf,
} from '../../system/integration/branch-fixtures.js';
import {
  ask,
  newBareParticipantForTest,
  newParticipantForTest,
} from '../../system/integration/participant-for-test.js';
import { newPostgresForTest } from '../../system/integration/postgres-for-test.js';

const postgres = newPostgresForTest();
let database: Database;

beforeAll(async () => {
  database = await postgres.open('shop', ['account', 'inventory', 'orders']);
});
afterAll(() => postgres.remove());

const onePiece = (sku: string) => reserve({ sku, quantity: 1, priceMinor: 100 });
const query = (text: string, ...values: unknown[]) => database.run({ name: randomUUID(), text }, values);
const movementsOf = (gid: string) => query('SELECT kind FROM inventory.movements WHERE gid = $1', gid);
/** Each message reaches another instance, as after a restart. */
const send = (phase: Phase, gid: string, action: Branch) =>
  ask(newParticipantForTest(database), { phase, gid, action, attempt: 2 });

describe('two-phase commit', () => {
  it('never commits an aborted branch that was prepared at the same moment as others', async () => {
    const participant = newParticipantForTest(database);
    const newOrder = async () => ({ gid: randomUUID(), action: onePiece(await newProduct(database, 1)) });
    // The first message stores the coordinator's term, which would separate the prepares.
    await ask(participant, { ...(await newOrder()), phase: 'abort' });
    const orders = await Promise.all(Array.from({ length: 5 }, newOrder));
    await Promise.all(orders.map((order) => ask(participant, { ...order, phase: 'prepare' })));
    await Promise.all(
      orders.map((order, i) => ask(participant, { ...order, phase: i === 0 ? 'abort' : 'commit' })),
    );
    const movements = await Promise.all(orders.map(({ gid }) => movementsOf(gid)));
    expect(movements.map(({ length }) => length)).toEqual([0, 1, 1, 1, 1]);
  });

  it.each([
    ['2PC', twoPhaseName],
    ['3PC', threePhaseName],
  ])('rolls back a vote of %s that is prepared while its abort waits for the fence', async (_, nameOf) => {
    const [sku, gid] = [await newProduct(database, 1), randomUUID()];
    const action = onePiece(sku);
    const participant = newParticipantForTest(database);
    const blocked = `SELECT FROM pg_locks WHERE NOT granted AND transactionid::text = $1`;
    let aborted: Promise<string> | undefined;
    await database.session(async (session) => {
      await session.command('BEGIN');
      await participant.handler(action.action).apply(session, [{ gid, branch: 0, payload: action.payload }]);
      const [vote] = await session.run<{ xid: string }>(
        { name: 'xid', text: 'SELECT pg_current_xact_id()::text AS xid' },
        [],
      );
      aborted = ask(participant, { phase: 'abort', gid, action });
      await waitUntil('the abort waits', 30_000, async () => (await query(blocked, vote?.xid))[0]);
      await session.command(`PREPARE TRANSACTION '${nameOf({ gid, branch: 0 })}'`);
    });
    expect(await aborted).toBe('done');
    expect(await stockOf(database, sku)).toEqual({ available: 1, sold: 0 });
  });
});

describe('a prepared batch of data format 2', () => {
  const newGids = (length: number) => Array.from({ length }, () => randomUUID());

  /** Leaves the database as a killed participant of that format does. Returns the name on the server. */
  async function prepareBatch(gids: readonly string[], action: Branch): Promise<string> {
    const handler = newParticipantForTest(database).handler(action.action);
    const digitsOf = (gid: string) =>
      Buffer.from(`0000${gid.replaceAll('-', '')}`, 'hex')
        .toString('base64url')
        .slice(1);
    const name = `set:${gids.map(digitsOf).join('')}`;
    const id = gids.length > 8 ? `set:#${randomUUID()}` : name;
    if (id !== name) await query(`INSERT INTO ${handler.schema}.set_aliases VALUES ($1, $2)`, id, name);
    await database.session(async (session) => {
      await session.command('BEGIN');
      await handler.apply(
        session,
        gids.map((gid) => ({ gid, branch: 0, payload: action.payload })),
      );
      await session.command(`DELETE FROM ${handler.schema}.set_aliases WHERE alias = '${id}'`);
      await session.command(`PREPARE TRANSACTION '${id}'`);
    });
    return id;
  }

  it('lists its branches in its name', () => {
    expect(branchesOfBatch('set:AABm1UAHC1-P4pLXG1-j5oLCD_-1UAAABwAL__AAAAAP8B')).toEqual([
      { gid: '019b5500-1c2d-7e3f-8a4b-5c6d7e8f9a0b', branch: 0 },
      { gid: 'fffb5500-0000-7000-bfff-00000000ff01', branch: 2 },
    ]);
    expect(['set:', 'set:short', 'search'].flatMap(branchesOfBatch)).toEqual([]);
  });

  it.each([
    [3, 0],
    [3, 1],
    [3, 3],
    [20, 7],
  ])('of %i branches ends when %i are aborted', async (size, aborted) => {
    const [sku, gids] = [await newProduct(database, size), newGids(size)];
    await prepareBatch(gids, onePiece(sku));
    const sendAll = async (toAborted: Phase, toOthers: Phase) => {
      const answers = [];
      for (const [i, gid] of gids.entries())
        answers.push(await send(i < aborted ? toAborted : toOthers, gid, onePiece(sku)));
      return answers;
    };
    expect(await sendAll('prepare', 'prepare')).toEqual(gids.map(() => 'done'));
    expect(await sendAll('abort', 'commit')).toEqual([...gids.slice(1).map(() => 'silent'), 'done']);
    expect(await sendAll('abort', 'commit')).toEqual(gids.map(() => 'done'));
    expect(await sendAll('commit', 'abort')).toEqual(gids.map(() => 'contradiction'));
    expect(await stockOf(database, sku)).toEqual({ available: aborted, sold: size - aborted });
  });

  it('is compensated after a crash between its commit and the compensation', async () => {
    const [sku, aborted, committed] = [await newProduct(database, 2), randomUUID(), randomUUID()];
    const id = await prepareBatch([aborted, committed], onePiece(sku));
    await query("INSERT INTO inventory.set_decisions VALUES ($1, 0, 'insufficient-funds')", aborted);
    await database.command('commit-prepared', `COMMIT PREPARED '${id}'`);
    expect(await send('abort', aborted, onePiece(sku))).toBe('done');
    expect(await send('commit', committed, onePiece(sku))).toBe('done');
    expect(await stockOf(database, sku)).toEqual({ available: 1, sold: 1 });
  });

  it('of orders is divided, so that each order follows its own decision', async () => {
    const [aborted, committed] = [await newPendingOrder(database), await newPendingOrder(database)];
    await prepareBatch([aborted, committed], confirm);
    expect([await send('abort', aborted, confirm), await send('commit', committed, confirm)]).toEqual([
      'done',
      'done',
    ]);
    expect(await send('commit', aborted, confirm)).toBe('contradiction');
    expect(await confirmOrder.find(database, { gid: aborted, branch: 0 })).toEqual({ state: 'cancelled' });
    expect(await confirmOrder.find(database, { gid: committed, branch: 0 })).toEqual({ state: 'applied' });
  });

  it('is reported as in doubt, branch by branch', async () => {
    const batches = [newGids(3), newGids(20)];
    const ids = [];
    for (const gids of batches) ids.push(await prepareBatch(gids, onePiece(await newProduct(database, 20))));
    const participant = newBareParticipantForTest(database);
    participant.register(reserveStock(() => undefined));
    const reported = new Set<string>();
    await participant.start(({ gid }) => reported.add(gid).size);
    try {
      await waitUntil('all are in doubt', 30_000, () => reported.size >= 23 || undefined);
      expect(reported).toEqual(new Set(batches.flat()));
    } finally {
      await participant.stop();
      for (const id of ids) await database.command('rollback-prepared', `ROLLBACK PREPARED '${id}'`);
    }
  });
});
