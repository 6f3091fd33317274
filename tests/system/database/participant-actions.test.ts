import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { v7 as uuidv7 } from 'uuid';
import { Book } from '#generated/tristate/audit/v1/audit.js';
import type { Database } from '#database/postgres/database.js';
import { migrate } from '#database/postgres/migrations.js';
import type { Sql } from '#database/postgres/sql.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { BranchBook } from '#transactions/audit/branch-book.js';
import { branchOf, type Branch } from '#transactions/branches/branch.js';
import type { CoordinatorChannels } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { defineHandler, refuse } from '#transactions/participant/define-handler.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { allGids } from '#transactions/retention/gid-range.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { balanceOf, debit, heldOf, newAccount, newProduct, stockOf } from '../integration/branch-fixtures.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';
import { ask, newBareParticipantForTest, type Message } from '../integration/participant-for-test.js';
import { deposit, withdraw, withdrawSteps } from '../integration/plain-handlers.js';
import { migrateParticipant, newPostgresForTest, silent } from '../integration/postgres-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres, [withdraw, deposit]);
let shop: Awaited<ReturnType<typeof services.start>>;
let channels: CoordinatorChannels;

beforeAll(async () => {
  shop = await services.start();
  channels = services.connect();
});
afterAll(async () => {
  channels.close();
  await services.stop();
  await postgres.remove();
});

const query = <Row>(sql: Sql, text: string) => sql.run<Row>({ name: `test-${randomUUID()}`, text }, []);
const withdrawal = (accountId: string, amountMinor = 30) =>
  branchOf(withdraw.action, { accountId, amountMinor });
const payment = (accountId: string, amountMinor = 30) => branchOf(deposit.action, { accountId, amountMinor });
const execute = (protocol: CommitProtocolName, branches: Branch[], gid = uuidv7()) =>
  new CoordinatorClient(channels, silent).execute(
    { gid, protocol, branches, resumed: true, epoch: 0 },
    Date.now() + 30_000,
  );

function newParticipant(database = shop.account) {
  const participant = newBareParticipantForTest(database);
  for (const handler of [debitAccount, withdraw, deposit]) participant.register(handler);
  return participant;
}

describe.each(['saga', 'tcc', '2pc', '3pc'] as const)(
  'two actions of one participant under %s',
  (protocol) => {
    it('commit together', async () => {
      const [from, to] = [await newAccount(shop.account, 100), await newAccount(shop.account, 0)];
      expect(await execute(protocol, [withdrawal(from), payment(to)])).toEqual({ outcome: 'committed' });
      expect([await balanceOf(shop.account, from), await balanceOf(shop.account, to)]).toEqual([70, 30]);
    });

    it('abort together', async () => {
      const from = await newAccount(shop.account, 100);
      const result = await execute(protocol, [withdrawal(from), payment(randomUUID())]);
      expect(result).toEqual({ outcome: 'aborted', code: 'unknown-account' });
      expect([await balanceOf(shop.account, from), await heldOf(shop.account, from)]).toEqual([100, 0]);
    });
  },
);

/** Orders one of five pieces for 100, with a fourth branch. */
async function placeWith(protocol: CommitProtocolName, added: Record<string, string>) {
  const [account, sku] = [await newAccount(shop.account, 100), await newProduct(shop.inventory, 5)];
  const status = await shop.place(account, sku, protocol, {}, added);
  const [order] = (await shop.orders.ofAccount(account, 1, 1)).items;
  const spendable = (await balanceOf(shop.account, account)) - (await heldOf(shop.account, account));
  const { available } = await stockOf(shop.inventory, sku);
  return { status, stored: order?.status, code: order?.code, spendable, available };
}
const withoutEffect = { status: 'REJECTED', stored: 'REJECTED', spendable: 100, available: 5 };

describe.each(['saga', 'tcc', '2pc', '3pc', 'none'] as const)(
  'a branch that cannot be sent under %s',
  (protocol) => {
    it.each([
      ['unknown-participant', { participant: 'acount' }],
      ['unknown-action', { action: 'withdrew' }],
      ['unknown-action', { participant: 'inventory' }],
      ['invalid-payload', { payload: 'a\u0000' }],
    ])('is refused with %s before the transaction begins', async (code, wrong) => {
      const [gid, account] = [uuidv7(), await newAccount(shop.account, 100)];
      const branches = [withdrawal(account), { ...withdrawal(account), ...wrong }];
      expect(await execute(protocol, branches, gid)).toEqual({ outcome: 'aborted', code });
      const log = await query(
        shop.log,
        `SELECT kind FROM coordinator.log WHERE gid = '${gid}' ORDER BY kind`,
      );
      expect(log).toEqual([{ kind: 'abort' }, { kind: 'end' }]);
      expect(await query(shop.account, `SELECT FROM account.fence WHERE gid = '${gid}'`)).toEqual([]);
      expect(await balanceOf(shop.account, account)).toBe(100);
    });

    it('stays refused for a later coordinator that could send it', async () => {
      const [gid, branch] = [uuidv7(), withdrawal(await newAccount(shop.account, 100))];
      await execute(protocol, [{ ...branch, action: 'notYetDeployed' }], gid);
      await shop.takeOver();
      expect(await execute(protocol, [branch], gid)).toEqual({ outcome: 'aborted', code: 'unknown-action' });
    });

    it.each([
      ['unknown-participant', { shipping: 'bookShipment' }],
      ['unknown-action', { account: 'withdrew' }],
    ])('rejects its order with %s', async (code, added) => {
      expect(await placeWith(protocol, added)).toEqual({ ...withoutEffect, code });
    });
  },
);

describe('a payload that the schema of its action rejects', () => {
  const stricter = defineHandler({
    ...withdrawSteps,
    action: { ...withdraw.action, payload: withdraw.action.payload.refine(() => false) },
  });
  const newStricterParticipant = () => {
    const participant = newBareParticipantForTest(shop.account);
    participant.register(stricter);
    return participant;
  };
  const newMessage = async () => {
    const account = await newAccount(shop.account, 100);
    return { gid: uuidv7(), action: withdrawal(account), account, term: shop.coordinator.termNumber ?? 0 };
  };

  it.each(['saga', 'tcc', '2pc', '3pc'] as const)('rejects its order under %s', async (protocol) => {
    const placed = await placeWith(protocol, { account: 'withdraw' });
    expect(placed).toEqual({ ...withoutEffect, code: 'invalid-payload' });
  });

  it.each(['apply', 'try', 'prepare', 'can-commit'] as const)(
    'stays refused in %s for an instance that would accept it',
    async (phase) => {
      const { account, ...message } = await newMessage();
      for (const _ of [1, 2])
        expect(await ask(newStricterParticipant(), { ...message, phase })).toBe('invalid-payload');
      expect(await ask(newParticipant(), { ...message, phase })).toBe('cancelled');
      expect([await balanceOf(shop.account, account), await heldOf(shop.account, account)]).toEqual([100, 0]);
    },
  );

  it.each(['apply', 'try'] as const)(
    'is not refused in %s after another instance has accepted it, and is compensated',
    async (phase) => {
      const { account, ...message } = await newMessage();
      expect(await ask(newParticipant(), { ...message, phase })).toBe('done');
      for (const next of [phase, 'cancel'] as const)
        expect(await ask(newStricterParticipant(), { ...message, phase: next })).toBe('done');
      expect([await balanceOf(shop.account, account), await heldOf(shop.account, account)]).toEqual([100, 0]);
    },
  );
});

describe('an instance without the action', () => {
  it('neither refuses nor acknowledges a message, so that no compensation is skipped', async () => {
    const account = await newAccount(shop.account, 100);
    const message = { gid: uuidv7(), action: withdrawal(account), term: shop.coordinator.termNumber ?? 0 };
    const former = newBareParticipantForTest(shop.account);
    former.register(debitAccount);
    await ask(newParticipant(), { ...message, phase: 'apply' });
    for (const phase of ['apply', 'cancel'] as const)
      expect(await ask(former, { ...message, phase })).toBe('invalid-message');
    expect(await ask(newParticipant(), { ...message, phase: 'cancel' })).toBe('done');
    expect(await balanceOf(shop.account, account)).toBe(100);
  });
});

describe('the coordinator', () => {
  it('sends a branch only to the instances that have its action', async () => {
    const account = await newAccount(shop.account, 0);
    // Without a protocol, a message to the other instance would not be repeated.
    for (let count = 0; count < 4; count += 1)
      expect(await execute('none', [payment(account)])).toEqual({ outcome: 'committed' });
  });

  it('knows the actions as soon as it has taken over', async () => {
    await shop.takeOver();
    expect(await execute('saga', [payment(await newAccount(shop.account, 0))])).toEqual({
      outcome: 'committed',
    });
  });

  it('reports the outcome of an ended transaction even if its action is unknown now', async () => {
    const [gid, branch] = [uuidv7(), payment(await newAccount(shop.account, 0))];
    await execute('saga', [branch], gid);
    expect(await execute('saga', [{ ...branch, action: 'removed' }], gid)).toEqual({ outcome: 'committed' });
  });
});

describe('a participant with several actions', () => {
  let database: Database;
  beforeAll(async () => {
    database = await postgres.open('actions', ['account']);
  });

  it.each([
    ['confirm', 70],
    ['cancel', 100],
  ] as const)('finds the handler for a %s without an action', async (phase, balance) => {
    const participant = newParticipant(database);
    for (const build of [withdrawal, (account: string) => debit(account, 30)]) {
      const [gid, account] = [randomUUID(), await newAccount(database, 100)];
      expect(await ask(participant, { gid, action: build(account), phase: 'try' })).toBe('done');
      for (const _ of [1, 2]) expect(await ask(participant, { gid, action: undefined, phase })).toBe('done');
      expect([await balanceOf(database, account), await heldOf(database, account)]).toEqual([balance, 0]);
    }
  });

  it('commits more opposite transfers at once than it has connections', async () => {
    const participant = newParticipant(database);
    const [one, other] = [await newAccount(database, 100), await newAccount(database, 100)];
    // Like the coordinator, it repeats a vote without a response.
    const vote = async (message: Omit<Message, 'phase'>, attempt = 1): Promise<string> => {
      const answer = await ask(participant, { ...message, phase: 'prepare', attempt });
      return answer === 'silent' ? vote(message, attempt + 1) : answer;
    };
    const transfers = Array.from({ length: 2 * database.poolSize }, async (_, index) => {
      const gid = randomUUID();
      const branches =
        index % 2 === 0 ? [withdrawal(one, 1), payment(other, 1)] : [payment(one, 2), withdrawal(other, 2)];
      const answers = [];
      for (const [branch, action] of branches.entries()) answers.push(await vote({ gid, branch, action }));
      for (const [branch, action] of branches.entries())
        answers.push(await ask(participant, { gid, branch, action, phase: 'commit' }));
      return answers;
    });
    expect(new Set((await Promise.all(transfers)).flat())).toEqual(new Set(['done']));
    expect([await balanceOf(database, one), await balanceOf(database, other)]).toEqual([108, 92]);
  });

  it('prepares a second branch while votes wait for the first one on all connections', async () => {
    const participant = newParticipant(database);
    const [gid, from, to] = [randomUUID(), await newAccount(database, 100), await newAccount(database, 0)];
    await ask(participant, { gid, action: withdrawal(from), phase: 'prepare' });
    const others = Array.from({ length: database.poolSize }, () => ({
      gid: randomUUID(),
      action: debit(from, 100),
    }));
    const waiting = others.map((other) => ask(participant, { ...other, phase: 'prepare' }));
    const second = ask(participant, { gid, branch: 1, action: payment(to), phase: 'prepare' });
    // Without turns, the second branch would get a connection only after one of the others has given up.
    expect(await Promise.race([second, ...waiting])).toBe('done');
    for (const branch of [0, 1]) await ask(participant, { gid, branch, action: undefined, phase: 'commit' });
    await Promise.all(waiting);
    expect([await balanceOf(database, from), await balanceOf(database, to)]).toEqual([70, 30]);
  });

  it('names the fix for a schema with a hyphen', () => {
    const handler = defineHandler({ ...withdrawSteps, schema: 'gift-cards' });
    expect(() => newBareParticipantForTest(database).register(handler)).toThrow('Write _ for a hyphen');
    expect(() => participantMigrations('gift-cards', '')).toThrow('Write _ for a hyphen');
  });

  it('refuses a second handler for an action', () => {
    expect(() => newParticipant(database).register(withdraw)).toThrow('withdraw has two handlers');
  });

  it.each(['apply', 'prepare'] as const)(
    'rolls back what a step has written before it refuses %s',
    async (phase) => {
      const participant = newBareParticipantForTest(database);
      const apply: typeof withdrawSteps.apply = async (...step) => {
        await withdrawSteps.apply(...step);
        return refuse('too-late');
      };
      participant.register(defineHandler({ ...withdrawSteps, apply }));
      const account = await newAccount(database, 100);
      expect(await ask(participant, { gid: randomUUID(), action: withdrawal(account), phase })).toBe(
        'too-late',
      );
      expect(await balanceOf(database, account)).toBe(100);
    },
  );

  it('books its branches, and refuses their late messages after the retention', async () => {
    const own = await postgres.open('retired', ['account']);
    const [participant, book, account] = [
      newParticipant(own),
      new BranchBook(own, 'account'),
      await newAccount(own, 100),
    ];
    const [done, cancelled, tried] = [uuidv7(), uuidv7(), uuidv7()];
    const send = (gid: string, phase: 'apply' | 'try' | 'cancel') =>
      ask(participant, { gid, action: withdrawal(account), phase });
    for (const gid of [done, cancelled]) await send(gid, 'apply');
    await send(cancelled, 'cancel');
    await send(tried, 'try');
    const asked = { book: Book.BRANCHES, ...allGids, participant: 'account', action: 'withdraw' };
    const { checksums } = await book.readPage({ ...asked, slots: [] });
    const { entries } = await book.readPage({ ...asked, slots: [...checksums.keys()] });
    expect([done, cancelled, tried].map((gid) => entries.includes(gid))).toEqual([true, false, false]);
    const range = { first: allGids.first, last: tried };
    const { gids: retained } = await book.records.listUnsettled({
      ...range,
      retentionMs: 0,
      hasCoordinator: true,
    });
    expect(retained).toEqual([tried]);
    await book.records.retire({ ...range, retained });
    const late = [
      await send(done, 'apply'),
      await send(done, 'cancel'),
      await send(cancelled, 'apply'),
      await send(tried, 'cancel'),
    ];
    expect(late).toEqual(['unknown-transaction', 'done', 'unknown-transaction', 'done']);
    expect([await balanceOf(own, account), await heldOf(own, account)]).toEqual([70, 0]);
    expect((await book.summarize()).laws.filter(({ ok }) => !ok)).toEqual([]);
  });
});

describe('the migrations of the fence', () => {
  const shapeOf = (sql: Sql, schema: string) =>
    query(
      sql,
      `SELECT table_name, column_name, data_type, is_nullable, column_default FROM information_schema.columns
       WHERE table_schema = '${schema}' AND table_name NOT IN ('accounts', 'entries', 'holds', 'transfers', 'closed_ids', 'known_addresses', 'migrations', 'participant_migrations')
       ORDER BY 1, 2`,
    );

  it('give a new service the tables that an old one has', async () => {
    const config = await postgres.create('fresh');
    const { directory, table } = participantMigrations('fresh', '')[1]!;
    await migrate(config, 'fresh', directory, silent, table);
    const fresh = postgres.connect(config);
    const shape = await shapeOf(fresh, 'fresh');
    expect(shape).toEqual(await shapeOf(shop.account, 'account'));
  });

  it('keep the data of an old service, and do not wait for its prepared transactions', async () => {
    const config = await postgres.create('former');
    await migrate(config, 'account', 'services/account/adapters/migrations', silent);
    const former = postgres.connect(config);
    const participant = newBareParticipantForTest(former);
    participant.register(debitAccount);
    const account = await newAccount(former, 100);
    const message = { gid: randomUUID(), action: debit(account, 30), term: 7 };
    await ask(participant, { ...message, phase: 'prepare' });
    await migrateParticipant(config, 'account', 'services/account/adapters/migrations');
    expect(await query(former, 'SELECT term FROM account.participant_term')).toEqual([{ term: 7 }]);
    expect(await ask(participant, { ...message, phase: 'commit' })).toBe('done');
    expect(await balanceOf(former, account)).toBe(70);
  });
});
