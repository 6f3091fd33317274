import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import type { Database } from '#database/postgres/database.js';
import { migrate } from '#database/postgres/migrations.js';
import { branchOf, type Branch } from '#transactions/branches/branch.js';
import { newGid } from '#transactions/branches/new-gid.js';
import type { CoordinatorChannels } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { threeStates } from '#transactions/client/three-states.js';
import { initiatorMigrations } from 'tristate-shop/initiator';
import { Initiator } from '#transactions/initiator/initiator.js';
import { IntentBook } from '#transactions/initiator/intent-book.js';
import { ServiceIntents } from '#transactions/initiator/service-intents.js';
import { Transactions } from '#transactions/initiator/transactions.js';
import { AccountAudit } from '#services/account/adapters/account-audit.js';
import { deposit, withdraw } from '#services/account/transfers/adapters/handlers.js';
import { checkInvariants, type Books } from '#services/control-plane/domain/check-invariants.js';
import { Retention } from '#services/control-plane/domain/retention.js';
import { logRecords } from '#services/coordinator/adapters/log-records.js';
import { InventoryAudit } from '#services/inventory/adapters/inventory-audit.js';
import { OrderAudit } from '#services/order/adapters/order-audit.js';
import { bookSeat, bookSeatAction } from '../../../examples/tickets/book-seat.js';
import { waitUntil } from '../e2e/wait-until.js';
import { balanceOf, newAccount, newProduct } from '../integration/branch-fixtures.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres, [withdraw, deposit]);
const { gates } = services;
let shop: Awaited<ReturnType<typeof services.start>>;
let tickets: Database;
let intents: ServiceIntents;
let channels: CoordinatorChannels;
let coordinator: CoordinatorClient;
let books: Books;
let accountId: string;

beforeAll(async () => {
  const config = await postgres.create('tickets');
  for (const { schema, directory, table } of initiatorMigrations('tickets', 'examples/tickets/migrations'))
    await migrate(config, schema, directory, silent, table);
  tickets = postgres.connect(config);
  intents = new ServiceIntents('tickets', 'tickets', tickets);
  shop = await services.start({ tickets: [tickets, [bookSeat, intents.newHandler()]] });
  channels = services.connect();
  coordinator = new CoordinatorClient(channels, silent);
  books = {
    account: new AccountAudit(shop.account),
    inventory: new InventoryAudit(shop.inventory),
    order: new OrderAudit(shop.order),
    added: [{ service: 'tickets', source: new IntentBook(tickets, 'tickets'), orderBranch: undefined }],
  };
});
afterAll(async () => {
  channels.close();
  await services.stop();
  await postgres.remove();
});
beforeEach(async () => {
  gates.dropping.clear();
  accountId = await newAccount(shop.account, 100);
});

const query = (sql: Database, text: string) => sql.run({ name: `test-${randomUUID()}`, text }, []);
const balance = () => balanceOf(shop.account, accountId);
const debit = (amountMinor = 30) => branchOf(debitAccountAction, { accountId, amountMinor });
const ticket = (show = 'hamlet') => [branchOf(bookSeatAction, { show }), debit()];
const violations = async (checked = books) =>
  (await checkInvariants(checked, 0)).laws.filter(({ ok }) => !ok).map(({ actual }) => actual);

function transactions(deadlineMs = 30_000): Transactions {
  const initiator = new Initiator(intents, { name: 'tickets', coordinator, members: { epoch: 0 } });
  return new Transactions(intents, initiator, {
    defaultProtocol: 'saga',
    allowsUnsafeProtocols: true,
    deadlineMs,
  });
}
const begin = (branches: Branch[], changed: object = {}, deadlineMs?: number) =>
  transactions(deadlineMs).begin({
    owner: accountId,
    idempotencyKey: randomUUID(),
    input: {},
    branches,
    ...changed,
  });

/** Runs a round in which every transaction so far has expired. A takeover empties the coordinator's memory. */
async function expire(): Promise<void> {
  await shop.orders.add({
    ...{
      id: newGid(),
      accountId,
      idempotencyKey: randomUUID(),
      requestHash: '',
      protocol: 'saga',
      items: [],
    },
    ...{ status: 'REJECTED', totalMinor: null, createdAt: new Date().toISOString() },
  });
  await shop.takeOver();
  const startedMs = Date.now();
  await waitUntil('the next millisecond', 30_000, async () => Date.now() > startedMs || undefined);
  await new Retention({ books, log: logRecords(shop.log), retentionMs: 0, logger: silent }).runRound();
}
const logOf = async (gid: string) =>
  (await query(shop.log, `SELECT kind FROM coordinator.log WHERE gid = '${gid}' ORDER BY 1`)).map(
    ({ kind }) => kind,
  );

describe('a transaction of an added service', () => {
  it.each(['saga', 'tcc', '2pc', '3pc', 'none'])(
    'of %s pays once for a key, and verify holds',
    async (protocol) => {
      const request = { protocol, idempotencyKey: 'K', input: { note: 'a\0b', absent: undefined } };
      const first = await begin(ticket(), request);
      expect(first).toMatchObject({ status: 'CONFIRMED', protocol });
      expect(await begin(ticket(), request)).toEqual(first);
      expect(await transactions().get(accountId, first.id)).toEqual(first);
      expect([await balance(), await violations()]).toEqual([70, []]);
    },
  );

  it.each(['saga', 'tcc', '2pc', '3pc'])(
    'of %s is rejected with the code of its branch',
    async (protocol) => {
      const view = await begin(ticket('cats').toReversed(), { protocol });
      const reply = { status: () => reply, header: () => reply };
      expect(threeStates('ticket', view, reply as never)).toMatchObject({
        status: 409,
        code: 'no-free-seat',
        ticket: { status: 'REJECTED', code: 'no-free-seat' },
      });
      expect([await balance(), await violations()]).toEqual([100, []]);
    },
  );

  it('may use every action of the shop, and verify holds also after the service is removed', async () => {
    const items = [{ sku: await newProduct(shop.inventory, 5), quantity: 2, priceMinor: 100 }];
    const moved = [withdraw, deposit].map(({ action }, index) =>
      branchOf(action, { accountId, amountMinor: 9 - index }),
    );
    expect(await begin([branchOf(reserveStockAction, { items }), debit(), debit(5), ...moved])).toMatchObject(
      {
        status: 'CONFIRMED',
      },
    );
    expect([await balance(), await violations(), await violations({ ...books, added: [] })]).toEqual([
      64,
      [],
      [],
    ]);
  });

  it('rejects wrong requests, and shows itself only to its owner', async () => {
    const { id } = await begin(ticket(), { idempotencyKey: 'K' });
    for (const changed of [{ input: { other: 1 } }, { protocol: 'tcc' }])
      await expect(begin(ticket(), { idempotencyKey: 'K', ...changed })).rejects.toMatchObject({
        code: 'idempotency-key-reused',
      });
    await expect(begin(ticket(), { protocol: '4pc' })).rejects.toMatchObject({ code: 'unknown-protocol' });
    await expect(begin(Array(16).fill(debit()))).rejects.toThrow('1 to 15 branches');
    expect(await begin([{ ...debit(), participant: 'bank' }])).toMatchObject({ code: 'unknown-participant' });
    await expect(transactions().get('stranger', id)).rejects.toMatchObject({ code: 'not-found' });
    await expect(transactions().get(accountId, 'x')).rejects.toMatchObject({ code: 'not-found' });
  });

  it('leaves its key free if a full coordinator refuses it', async () => {
    const held = gates.hold('coordinator.begin.before-log');
    const first = begin(ticket());
    const { release } = await held;
    await expect(begin(ticket(), { idempotencyKey: 'K' })).rejects.toMatchObject({ code: 'too-many-orders' });
    release();
    await first;
    expect([(await begin(ticket(), { idempotencyKey: 'K' })).status, await balance()]).toEqual([
      'CONFIRMED',
      40,
    ]);
  });

  it.each(['coordinator.execute.after-receive', 'coordinator.execute.before-reply'] as const)(
    'holds back its retention while %s drops its messages',
    async (point) => {
      gates.dropping.add(point);
      const { id, status } = await begin(ticket(), { idempotencyKey: 'K' }, 200);
      if (point.endsWith('reply'))
        await waitUntil('the end', 30_000, async () => (await logOf(id)).includes('end') || undefined);
      await expire();
      gates.dropping.clear();
      expect([status, await intents.unfinished(-1_000, 10)]).toMatchObject(['PENDING', [{ id }]]);
      expect([(await begin([debit(1)], { idempotencyKey: 'K' })).status, await balance()]).toEqual([
        'CONFIRMED',
        70,
      ]);
      await expire();
      expect([await logOf(id), await violations()]).toEqual([[], []]);
    },
  );

  it('is found by verify when it has diverged, and gets its status from the repair', async () => {
    gates.dropping.add('account.pre-commit.after-receive').add('account.do-commit.after-receive');
    const { id } = await begin(ticket(), { protocol: '3pc' });
    gates.dropping.clear();
    await begin([debit(100)]);
    await expire();
    expect(await violations()).toEqual([`1 exceptions: ${id} is confirmed but nothing was taken`]);
    expect(await shop.coordinator.repair(id)).toBe('undone');
    expect(await transactions().get(accountId, id)).toMatchObject({
      status: 'REJECTED',
      code: 'undone-by-repair',
    });
    expect(await violations()).toEqual([]);
  });

  it('is found by verify if it has paid and is REJECTED', async () => {
    const { id } = await begin([debit()]);
    await query(tickets, `UPDATE tickets.intents SET code = 'cancelled' WHERE id = '${id}'`);
    expect(await violations()).toContain(`1 exceptions: ${id} was taken without a confirmed transaction`);
    await query(tickets, `UPDATE tickets.intents SET code = NULL WHERE id = '${id}'`);
  });
});

describe('a service that calls CoordinatorClient itself', () => {
  const execute = (gid: string, branches: Branch[], resumed: boolean) =>
    coordinator.execute({ gid, protocol: 'tcc', branches, resumed, epoch: 0 }, Date.now() + 10_000);

  it('debits an account, and verify holds', async () => {
    expect(await execute(newGid(), ticket(), false)).toEqual({ outcome: 'committed' });
    expect([await balance(), await violations()]).toEqual([70, []]);
  });

  it.each([
    ['hamlet', { outcome: 'committed' }, ['end']],
    ['cats', { outcome: 'aborted', code: 'no-free-seat' }, ['abort', 'end']],
  ])('learns the outcome for %s after the retention', async (show, outcome, kept) => {
    const [gid, branches] = [newGid(), [branchOf(bookSeatAction, { show })]];
    await execute(gid, branches, false);
    await expire();
    await shop.takeOver();
    expect([await execute(gid, branches, true), await logOf(gid)]).toEqual([outcome, kept]);
  });
});
