import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { v7 as uuidv7 } from 'uuid';
import { maxAmountMinor } from '#contract/account/schemas.js';
import type { Sql } from '#database/postgres/sql.js';
import { commitProtocols, type CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { CoordinatorChannels } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import type { ParticipantPhase } from '#transactions/participant/branch-message.js';
import { AccountAudit } from '#services/account/adapters/account-audit.js';
import { CoordinatedTransfers } from '#services/account/transfers/adapters/coordinated-transfers.js';
import { deposit, withdraw } from '#services/account/transfers/adapters/handlers.js';
import { PostgresTransfers } from '#services/account/transfers/adapters/transfers.js';
import { branchesOf } from '#services/account/transfers/domain/branches.js';
import { SendTransfer } from '#services/account/transfers/domain/send-transfer.js';
import type { NewTransfer, Transfer } from '#services/account/transfers/domain/transfers.js';
import { checkInvariants, type Books } from '#services/control-plane/domain/check-invariants.js';
import { Retention } from '#services/control-plane/domain/retention.js';
import { logRecords } from '#services/coordinator/adapters/log-records.js';
import { InventoryAudit } from '#services/inventory/adapters/inventory-audit.js';
import { OrderAudit } from '#services/order/adapters/order-audit.js';
import { waitUntil } from '../e2e/wait-until.js';
import { checkParticipant } from '../../participant-check/check-participant.js';
import { balanceOf, newAccount } from '../integration/branch-fixtures.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';
import { ask, newBareParticipantForTest } from '../integration/participant-for-test.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres, [withdraw, deposit]);
let shop: Awaited<ReturnType<typeof services.start>>;
let channels: CoordinatorChannels;
let transfers: PostgresTransfers;
let execution: CoordinatedTransfers;
let books: Books;
let [ann, ben] = ['', ''];

beforeAll(async () => {
  shop = await services.start();
  channels = services.connect();
  transfers = new PostgresTransfers(shop.account);
  execution = new CoordinatedTransfers(transfers, new CoordinatorClient(channels, silent), { epoch: 0 });
  books = {
    account: new AccountAudit(shop.account),
    inventory: new InventoryAudit(shop.inventory),
    order: new OrderAudit(shop.order),
  };
});
afterAll(async () => {
  channels.close();
  await services.stop();
  await postgres.remove();
});
beforeEach(async () => {
  await query('DELETE FROM account.accounts');
  await query('DELETE FROM account.transfers');
  await query('DELETE FROM account.branches');
  [ann, ben] = [await newAccount(shop.account, 100), await newAccount(shop.account, 0)];
});

const query = (text: string, sql: Sql = shop.account) => sql.run({ name: `test-${randomUUID()}`, text }, []);
const inTime = () => Date.now() + 30_000;
const balances = async () => [await balanceOf(shop.account, ann), await balanceOf(shop.account, ben)];
const brokenInvariants = async () => (await checkInvariants(books, 0)).laws.filter(({ ok }) => !ok);

function newTransfer(protocol: CommitProtocolName, changed: Partial<NewTransfer> = {}): NewTransfer {
  const parties = { fromAccountId: ann, toAccountId: ben, amountMinor: 30 };
  return {
    id: uuidv7(),
    ...parties,
    idempotencyKey: randomUUID(),
    askedProtocol: protocol,
    protocol,
    ...changed,
  };
}

const start = async (transfer: NewTransfer) => (await execution.start(transfer, inTime())) as Transfer;
const store = async (transfer: NewTransfer) => (await transfers.add(transfer)) as Transfer;

/** Sends a message to a branch, past the coordinator. */
function tell(transfer: NewTransfer, actionName: string, phase: ParticipantPhase): Promise<string> {
  const participant = newBareParticipantForTest(shop.account);
  for (const handler of [withdraw, deposit]) participant.register(handler);
  const branches = branchesOf(transfer, commitProtocols[transfer.askedProtocol].prepares);
  const branch = branches.findIndex(({ action }) => action === actionName);
  return ask(participant, { gid: transfer.id, branch, action: branches[branch]!, phase });
}

describe('credited money', () => {
  it.each([
    ['saga', 'coordinator.apply.after-receive'],
    ['tcc', 'coordinator.decision.before-log'],
    ['2pc', 'coordinator.decision.before-log'],
    ['3pc', 'coordinator.pre-commit.before-log'],
  ] as const)(
    'is not in the balance while %s can still abort, and verify holds meanwhile',
    async (protocol, point) => {
      const held = services.gates.hold(point);
      const sent = start(newTransfer(protocol));
      const { release } = await held;
      expect([await balanceOf(shop.account, ben), await brokenInvariants()]).toEqual([0, []]);
      release();
      expect([(await sent).status, await balances(), await brokenInvariants()]).toEqual([
        'CONFIRMED',
        [70, 30],
        [],
      ]);
    },
  );

  it('has its room below the maximum from the try on', async () => {
    const toAccountId = await newAccount(shop.account, maxAmountMinor - 50);
    const [one, other] = [newTransfer('tcc', { toAccountId }), newTransfer('tcc', { toAccountId })];
    expect(await tell(one, 'deposit', 'try')).toBe('done');
    expect(await tell(other, 'deposit', 'try')).toContain('balance-too-high');
  });
});

describe('a transfer', () => {
  it.each(['2pc', '3pc'] as const)(
    'of %s locks the lower account first, in both directions',
    async (protocol) => {
      await query('UPDATE account.accounts SET balance_minor = 100');
      for (const [fromAccountId = '', toAccountId = ''] of [
        [ann, ben],
        [ben, ann],
      ]) {
        const held = services.gates.hold(`account.${commitProtocols[protocol].voting!.vote}.before-reply`);
        const sent = start(newTransfer(protocol, { fromAccountId, toAccountId }));
        const { release } = await held;
        const unlocked = await query('SELECT id FROM account.accounts FOR UPDATE SKIP LOCKED');
        release();
        expect([unlocked, (await sent).status]).toEqual([[{ id: ann > ben ? ann : ben }], 'CONFIRMED']);
      }
    },
  );

  it('of 2PC gets a connection for its second vote while sagas wait for the lock of its first', async () => {
    await query('UPDATE account.accounts SET balance_minor = 100');
    const participant = newBareParticipantForTest(postgres.connectAgain(shop.account));
    for (const handler of [withdraw, deposit]) participant.register(handler);
    const [fromAccountId, toAccountId] = [ann, ben].toSorted();
    const send = (transfer: NewTransfer, branch: number, phase: ParticipantPhase) =>
      ask(participant, { gid: transfer.id, branch, action: branchesOf(transfer, false)[branch]!, phase });
    const parties = { fromAccountId, toAccountId, amountMinor: 1 };
    const owner = newTransfer('2pc', parties);
    expect(await send(owner, 0, 'prepare')).toBe('done');
    const sagas = Array.from({ length: 8 }, () => send(newTransfer('saga', parties), 0, 'apply'));
    const waiting =
      "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";
    await waitUntil('waiting sagas', 30_000, async () => (await query(waiting)).length > 0 || undefined);
    expect(await send(owner, 1, 'prepare')).toBe('done');
    await Promise.all([send(owner, 0, 'commit'), send(owner, 1, 'commit')]);
    // A saga that had to give up its connection first would have failed.
    expect(await Promise.all(sagas)).toEqual(sagas.map(() => 'done'));
  });

  it('is resumed from the middle, and moves its amount once', async () => {
    const stored = await store(newTransfer('saga'));
    await tell(stored, 'withdraw', 'apply');
    await store(newTransfer('none'));
    expect(await execution.unfinished(-1_000, 10)).toEqual([stored]);
    expect((await execution.resume(stored, inTime())).status).toBe('CONFIRMED');
    expect((await execution.resume(stored, inTime())).status).toBe('CONFIRMED');
    expect(await balances()).toEqual([70, 30]);
  });

  it('that a full coordinator refuses has no effect, and leaves its key free', async () => {
    const held = services.gates.hold('coordinator.decision.before-log');
    const first = start(newTransfer('tcc'));
    const { release } = await held;
    const request = { ...newTransfer('saga'), isDefaultProtocol: false };
    const send = () => new SendTransfer(transfers, execution).send(request, inTime());
    expect(await send()).toEqual({ result: 'overloaded' });
    release();
    await first;
    expect(await send()).toMatchObject({ transfer: { status: 'CONFIRMED' } });
    expect([await balances(), await brokenInvariants()]).toEqual([[40, 60], []]);
  });

  it('without a protocol keeps its deposit if only the reply to it is lost', async () => {
    const withdrawn = services.gates.hold('account.apply.before-reply');
    const sent = start(newTransfer('none'));
    const first = await withdrawn;
    const deposited = services.gates.hold('account.apply.before-reply');
    const cancelled = services.gates.hold('coordinator.cancel.before-send');
    first.release();
    const second = await deposited;
    const ended = await Promise.race([sent, cancelled.then(({ release }) => release())]);
    second.release();
    services.gates.forget('coordinator.cancel.before-send');
    expect([ended, await balances()]).toMatchObject([{ code: 'participant-unavailable' }, [70, 30]]);
  });

  it('is undone by a repair once its receiver has the amount, and is REJECTED then', async () => {
    const transfer = await start(newTransfer('3pc'));
    await start(newTransfer('saga', { fromAccountId: ben, toAccountId: ann }));
    expect([await tell(transfer, 'deposit', 'undo'), await balances()]).toEqual(['silent', [100, 0]]);
    await start(newTransfer('saga'));
    for (const action of ['deposit', 'withdraw']) await tell(transfer, action, 'undo');
    expect(await transfers.byId(transfer.id)).toMatchObject({ status: 'REJECTED', code: 'undone-by-repair' });
    expect([await balances(), await brokenInvariants()]).toEqual([[100, 0], []]);
  });
});

describe('verify', () => {
  const moved = expect.stringContaining('every CONFIRMED transfer');
  const sums = [
    expect.stringContaining('balances and confirmed'),
    expect.stringContaining('balances and entries'),
  ];

  it.each([
    ['another amount', 'UPDATE account.transfers SET amount_minor = 31'],
    ['another receiver', 'UPDATE account.transfers SET to_account_id = from_account_id'],
    ['another status', `UPDATE account.transfers SET code = 'cancelled'`],
    ['no record', 'DELETE FROM account.transfers'],
    ['no deposit', `DELETE FROM account.branches WHERE action = 'deposit'`],
    ['no branches', 'DELETE FROM account.branches'],
  ])('names a transfer with %s', async (_, damage) => {
    const { id } = await start(newTransfer('saga'));
    await query(damage);
    // Without its branches, nothing explains the balances either.
    const wrongBalance = { actual: expect.stringContaining('is off by') };
    const ofBalances = damage.includes('account.branches') ? [wrongBalance] : [];
    expect(await brokenInvariants()).toMatchObject([
      { name: moved, actual: expect.stringContaining(id) },
      ...ofBalances,
    ]);
  });

  it('finds the money that a transfer without a protocol has lost', async () => {
    await start(newTransfer('none', { toAccountId: await newAccount(shop.account, maxAmountMinor) }));
    expect((await brokenInvariants()).map(({ name }) => name)).toEqual([...sums, moved]);
  });

  it('finds a transfer that stays PENDING', async () => {
    await store(newTransfer('saga'));
    await query(`UPDATE account.transfers SET created_at = now() - interval '31 seconds'`);
    expect(await brokenInvariants()).toMatchObject([
      { name: expect.stringContaining('no transfer is PENDING') },
    ]);
  });
});

describe('the retention', () => {
  async function expire(): Promise<void> {
    const startedMs = Date.now();
    await shop.takeOver();
    await waitUntil('the next millisecond', 1_000, async () => Date.now() > startedMs || undefined);
    await new Retention({ books, log: logRecords(shop.log), retentionMs: 0, logger: silent }).runRound();
  }
  const recordsOf = async ({ id }: Transfer) => [
    (await query(`SELECT FROM account.fence WHERE gid = '${id}'`)).length,
    (await query(`SELECT FROM coordinator.log WHERE gid = '${id}'`, shop.log)).length,
  ];

  it('retires an ended transfer in a shop without orders, and keeps a PENDING one', async () => {
    const pending = await store(newTransfer('saga'));
    await tell(pending, 'withdraw', 'apply');
    const ended = await start(newTransfer('saga'));
    await expire();
    expect([await recordsOf(ended), await recordsOf(pending)]).toEqual([
      [0, 0],
      [1, 0],
    ]);
    expect(await tell(ended, 'withdraw', 'apply')).toContain('unknown-transaction');
    expect((await execution.resume(pending, inTime())).status).toBe('CONFIRMED');
    await expire();
    expect([await recordsOf(pending), await balances(), await brokenInvariants()]).toEqual([
      [0, 0],
      [40, 60],
      [],
    ]);
  });

  it('deletes the records of many transfers in pages', async () => {
    const prefix = uuidv7().slice(0, 24);
    await query(`
      INSERT INTO account.fence (gid, branch, state)
      SELECT ('${prefix}' || lpad(to_hex(n), 12, '0'))::uuid, 0, 'refused' FROM generate_series(1, 12000) AS n`);
    await start(newTransfer('saga'));
    const countFences = async () =>
      (await query(`SELECT FROM account.fence WHERE gid::text LIKE '${prefix}%'`)).length;
    const { records } = books.account;
    const retire = records.retire.bind(records);
    const left = [12_000];
    records.retire = async (request) => {
      const reply = await retire(request);
      left.push(await countFences());
      return reply;
    };
    await expire().finally(() => (records.retire = retire));
    const deleted = left.slice(1).map((count, page) => left[page]! - count);
    expect([Math.max(...deleted), left.at(-1)]).toEqual([5_000, 0]);
  });

  it('keeps the records of a half-done transfer', async () => {
    const half = await start(
      newTransfer('none', { toAccountId: await newAccount(shop.account, maxAmountMinor) }),
    );
    await expire();
    expect(await recordsOf(half)).toEqual([2, 0]);
  });

  it('lets no transfer begin among the retired ones', async () => {
    const late = newTransfer('saga');
    await start(newTransfer('saga'));
    await expire();
    await expect(start(late)).rejects.toMatchObject({ code: 'upstream-unavailable' });
  });
});

it.each([withdraw, deposit])('$action.name survives every order of messages', async (handler) => {
  const database = await postgres.open(handler.action.name, ['account']);
  const read = { name: 'read', text: 'SELECT balance_minor, held_minor FROM account.accounts WHERE id = $1' };
  const check = checkParticipant({
    handler,
    database,
    async arrange() {
      // Enough money, or room, for one of two transactions.
      const accountId = await newAccount(database, handler === withdraw ? 50 : maxAmountMinor - 50);
      return { payload: { accountId, amountMinor: 30 }, observe: () => database.run(read, [accountId]) };
    },
  });
  await expect(check).resolves.toBeUndefined();
});
