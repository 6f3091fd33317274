// Each test plants a bug in a handler, trades, removes the bug, and repairs. Plain SQL reads the truth.
import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { v7 as uuidv7 } from 'uuid';
import { debitAccountAction } from '#contract/order/actions.js';
import { migrate } from '#database/postgres/migrations.js';
import { serveAudit } from '#transactions/audit/audit-grpc.js';
import { Audit } from '#transactions/audit/audit.js';
import { branchOf } from '#transactions/branches/branch.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { initiatorMigrations } from 'tristate-shop/initiator';
import { Initiator } from '#transactions/initiator/initiator.js';
import { IntentBook } from '#transactions/initiator/intent-book.js';
import { ServiceIntents } from '#transactions/initiator/service-intents.js';
import { defineHandler } from '#transactions/participant/define-handler.js';
import { rehearseRepair } from '#transactions/participant/rehearse-repair.js';
import { AccountAudit } from '#services/account/adapters/account-audit.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { CoordinatedTransfers } from '#services/account/transfers/adapters/coordinated-transfers.js';
import { deposit, withdraw } from '#services/account/transfers/adapters/handlers.js';
import { PostgresTransfers } from '#services/account/transfers/adapters/transfers.js';
import { Coordinators } from '#services/control-plane/adapters/coordinators.js';
import { stableBooks } from '#services/control-plane/adapters/stable-books.js';
import { checkInvariants } from '#services/control-plane/domain/check-invariants.js';
import { RepairTransaction } from '#services/control-plane/domain/repair-transaction.js';
import { InventoryAudit } from '#services/inventory/adapters/inventory-audit.js';
import { OrderAudit } from '#services/order/adapters/order-audit.js';
import { bookShipment } from '../../../examples/shipping/adapters/book-shipment.js';
import { oneShipmentForEachBranch } from '../../../examples/shipping/adapters/shipments.js';
import { balanceOf, newAccount, newProduct, stockOf } from '../integration/branch-fixtures.js';
import { newPostgresForTest, silent } from '../integration/postgres-for-test.js';
import { CoordinatedShopForTest } from './coordinated-shop-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres);
const protocols = ['saga', 'tcc', '2pc', '3pc'];
const handlers = {};
const fixes = [];
let shop, shipping, intents, channels, clients, books, coordinators, customer, other, sku;

beforeAll(async () => {
  const config = await postgres.create('shipping');
  for (const { schema, directory, table } of initiatorMigrations(
    'shipping',
    'examples/shipping/adapters/migrations',
  ))
    await migrate(config, schema, directory, silent, table);
  shipping = postgres.connect(config);
  intents = new ServiceIntents('shipping', 'shipping', shipping);
  services.extend = (instance) => {
    const { service, participant, server, sql } = instance;
    if (service === 'account') for (const handler of [withdraw, deposit]) participant.register(handler);
    for (const action of participant.actions) handlers[action] ??= participant.handler(action);
    const audit = new Audit();
    if (service === 'shipping') audit.addInvariant(ofShipments);
    participant.guardRepairs((session) => audit.findDoubts(session));
    const Books = { account: AccountAudit, inventory: InventoryAudit, order: OrderAudit }[service];
    serveAudit(server, Books ? new Books(sql) : new IntentBook(sql, service), (request) =>
      rehearseRepair(instance, request),
    );
  };
  shop = await services.start({ shipping: [shipping, [defineHandler(bookShipment), intents.newHandler()]] });
  channels = services.connect();
  clients = services.clientsOf('control-plane');
  books = stableBooks({ added: [{ service: 'shipping', orderBranch: 'bookShipment' }] }, clients);
  coordinators = new Coordinators(clients, services.addresses.get('coordinator'));
});
afterAll(async () => {
  channels.close();
  clients.close();
  await services.stop();
  await postgres.remove();
});
beforeEach(async () => {
  [customer, other] = [await newAccount(shop.account, 1_000), await newAccount(shop.account, 1_000)];
  sku = await newProduct(shop.inventory, 10);
});
afterEach(() => rollBack());

/** Here shipping also begins transactions, whose own branches have no shipment. */
const ofShipments = {
  ...oneShipmentForEachBranch,
  violations: `${oneShipmentForEachBranch.violations} EXCEPT SELECT id FROM shipping.intents`,
};
const query = (sql, text, ...values) => sql.run({ name: `test-${randomUUID()}`, text }, values);
const rollBack = () => fixes.splice(0).forEach((fix) => fix());
const attempt = (gid, isDryRun = false, coordinator = coordinators) =>
  new RepairTransaction(books, coordinator, gid)
    .run(isDryRun)
    .catch(({ code, message }) => ({ result: code, detail: message }));
const repair = async (gid) => (await attempt(gid)).result;
const isNamed = async (gid) => (await checkInvariants(books, 0)).laws.some(({ gids }) => gids?.includes(gid));
const sums = async () => ({
  paid: 1_000 - (await balanceOf(shop.account, customer)),
  paidByOther: 1_000 - (await balanceOf(shop.account, other)),
  taken: 10 - (await stockOf(shop.inventory, sku)).available,
});
const sold = { paid: 100, paidByOther: 0, taken: 1 };
const untouched = { paid: 0, paidByOther: 0, taken: 0 };
const refused = (pattern) => ({ result: 'repair-refused', detail: expect.stringMatching(pattern) });

/** A bug gets the branch, a function that executes a branch correctly, and the database. It always reports success. */
function plant(action, bug) {
  const handler = handlers[action];
  const correct = { ...handler };
  fixes.push(() => Object.assign(handler, correct));
  for (const phase of ['apply', 'try'])
    handler[phase] = async (sql, [branch]) => {
      await bug(branch, (changed) => correct[phase](sql, [changed]), sql);
      return [{ result: 'applied', fresh: true }];
    };
}
const skip = () => undefined;
const withPayload = (change) => (branch, run) =>
  run({ ...branch, payload: { ...branch.payload, ...change() } });
const withAmount = (amountMinor) => withPayload(() => ({ amountMinor }));
const unrecorded =
  (minor) =>
  ({ payload }, _, sql) =>
    query(
      sql,
      'UPDATE account.accounts SET balance_minor = balance_minor + $2 WHERE id = $1',
      payload.accountId,
      minor,
    );

async function order(protocol = 'saga', added?: Record<string, string>) {
  const idempotencyKey = randomUUID();
  await shop.place(customer, sku, protocol, { idempotencyKey }, added);
  rollBack();
  return (await shop.orders.byKey(customer, idempotencyKey)).order.id;
}

async function transfer(protocol) {
  const id = uuidv7();
  const execution = new CoordinatedTransfers(
    new PostgresTransfers(shop.account),
    new CoordinatorClient(channels, silent),
    { epoch: 0 },
  );
  const parties = { fromAccountId: customer, toAccountId: other, amountMinor: 30 };
  await execution.start(
    { id, ...parties, idempotencyKey: id, askedProtocol: protocol, protocol },
    Date.now() + 30_000,
  );
  rollBack();
  return id;
}

describe('a repair is exact', () => {
  it.each([
    ...protocols.map((protocol) => ['a missing debit', protocol, 'debitAccount', skip]),
    ['half the debit', 'tcc', 'debitAccount', withAmount(50)],
    ['a debit of another account', '2pc', 'debitAccount', withPayload(() => ({ accountId: other }))],
    ['a second debit', 'saga', 'debitAccount', (one, run) => run(one).then(() => run({ ...one, branch: 9 }))],
    [
      'a wrong quantity',
      '3pc',
      'reserveStock',
      withPayload(() => ({ items: [{ sku, quantity: 3, priceMinor: 100 }] })),
    ],
    [
      'a fence without a hold',
      'tcc',
      'debitAccount',
      ({ gid }, _, sql) => query(sql, `INSERT INTO account.fence VALUES ($1, 1, 'tried')`, gid),
    ],
  ])('after %s under %s, also twice at once and repeated', async (_, protocol, action, bug) => {
    plant(action, bug);
    const gid = await order(protocol);
    expect(await sums()).not.toEqual(sold);
    expect(await Promise.all([repair(gid), repair(gid)])).toContain('committed');
    expect([await repair(gid), await sums()]).toEqual(['nothing-to-repair', sold]);
  });

  it('with correcting entries, which its dry run announces', async () => {
    plant('debitAccount', withAmount(200));
    const gid = await order();
    const expected = {
      result: 'committed',
      detail: `account: from debit 200 of ${customer} to debit 100 of ${customer}`,
    };
    expect([await attempt(gid, true), (await sums()).paid]).toEqual([expected, 200]);
    expect([await attempt(gid), await sums()]).toEqual([expected, sold]);
    const entries = await query(
      shop.account,
      'SELECT branch, kind, amount_minor FROM account.entries WHERE gid = $1 ORDER BY 1, 2',
      gid,
    );
    expect(entries.map((entry) => Object.values(entry).join(' '))).toEqual([
      '1 debit 200',
      '1 refund 200',
      '101 debit 100',
    ]);
  });

  it('after a return of the wrong quantity', async () => {
    customer = await newAccount(shop.account, 0);
    const gid = await order();
    await query(
      shop.inventory,
      `UPDATE inventory.movements SET quantity = 3 WHERE gid = $1 AND kind = 'taken'`,
      gid,
    );
    await query(shop.inventory, 'UPDATE inventory.products SET available = 8, sold = 2 WHERE sku = $1', sku);
    expect([await isNamed(gid), await repair(gid)]).toEqual([true, 'undone']);
    expect(await stockOf(shop.inventory, sku)).toEqual({ available: 10, sold: 0 });
  });

  it('by undoing an order whose customer cannot pay the difference', async () => {
    customer = await newAccount(shop.account, 60);
    plant('debitAccount', withAmount(50));
    const gid = await order('saga', { shipping: 'bookShipment' });
    expect([(await attempt(gid, true)).result, await repair(gid)]).toEqual(['undone', 'undone']);
    expect([await balanceOf(shop.account, customer), (await sums()).taken]).toEqual([60, 0]);
    expect(await query(shipping, 'SELECT FROM shipping.shipments WHERE order_id = $1', gid)).toEqual([]);
  });

  it('after a debit under an id that no order has', async () => {
    const stray = uuidv7();
    plant('debitAccount', (branch, run) => run({ ...branch, gid: stray }));
    const gid = await order();
    expect([await repair(stray), await repair(gid), await sums()]).toEqual(['undone', 'committed', sold]);
  });

  it('for an order of stage 9, which has no log', async () => {
    plant('debitAccount', skip);
    const gid = await order();
    await shop.takeOver();
    await query(shop.log, 'DELETE FROM coordinator.log WHERE gid = $1', gid);
    await query(shop.order, `UPDATE orders.orders SET protocol = 'best-effort' WHERE id = $1`, gid);
    expect([await repair(gid), await sums()]).toEqual(['committed', sold]);
  });

  it('beside other orders of the same customer and product', async () => {
    plant('debitAccount', withAmount(200));
    plant('reserveStock', skip);
    const repaired = repair(await order());
    for (const protocol of [...protocols, ...protocols]) await order(protocol);
    expect([await repaired, await sums()]).toEqual(['committed', { ...sold, paid: 900, taken: 9 }]);
  });

  it('after a takeover between two branches', async () => {
    plant('debitAccount', withAmount(200));
    plant('reserveStock', skip);
    const gid = await order();
    const { changed } = handlers.reserveStock;
    fixes.push(() => (handlers.reserveStock.changed = changed));
    const takenOver = new Promise(
      (resolve) => (handlers.reserveStock.changed = () => resolve(shop.takeOver())),
    );
    expect([await repair(gid), await sums()]).toEqual(['upstream-unavailable', { ...sold, paid: 200 }]);
    rollBack();
    await takenOver;
    expect([await repair(gid), await sums()]).toEqual(['committed', sold]);
  });

  it.each([
    ['saga', 'withdraw', skip, 'committed', 30],
    ['tcc', 'withdraw', withAmount(60), 'committed', 30],
    ['2pc', 'deposit', withAmount(60), 'committed', 30],
    ['3pc', 'deposit', skip, 'undone', 0],
  ])('for a transfer of %s with a wrong %s', async (protocol, action, bug, result, moved) => {
    plant(action, bug);
    expect(await repair(await transfer(protocol))).toBe(result);
    expect(await sums()).toEqual({ paid: moved, paidByOther: 0 - moved, taken: 0 });
  });

  it('for a missing branch of an added service', async () => {
    plant('bookShipment', skip);
    const gid = await order('tcc', { shipping: 'bookShipment' });
    expect([await repair(gid), await sums()]).toEqual(['committed', sold]);
    expect(await query(shipping, 'SELECT status FROM shipping.shipments WHERE order_id = $1', gid)).toEqual([
      { status: 'BOOKED' },
    ]);
  });

  it('for a transaction of an added service with two debits', async () => {
    plant('debitAccount', withAmount(70));
    const id = uuidv7();
    const branches = [70, 30].map((amountMinor) =>
      branchOf(debitAccountAction, { accountId: customer, amountMinor }),
    );
    const initiator = new Initiator(intents, {
      name: 'shipping',
      coordinator: new CoordinatorClient(channels, silent),
      members: { epoch: 0 },
    });
    await initiator.start(
      { id, owner: customer, idempotencyKey: id, input: {}, protocol: 'saga', branches },
      Date.now() + 30_000,
    );
    expect([await repair(id), (await sums()).paid]).toEqual(['committed', 100]);
  });

  it.each([
    ['2pc', 'coordinator.decision.before-log'],
    ['3pc', 'coordinator.pre-commit.before-log'],
  ])('after a lost vote of %s, which ends its transaction as diverged', async (protocol, point) => {
    const held = services.gates.hold(point);
    const placed = order(protocol);
    const { gid, release } = await held;
    await shop.account.command('lose', `ROLLBACK PREPARED '${gid}/1${protocol === '3pc' ? '/3pc' : ''}'`);
    release();
    await placed;
    expect((await coordinators.readForRepair(gid)).records.map(({ kind }) => kind)).toContain('diverged');
    expect([await repair(gid), await sums()]).toEqual(['committed', sold]);
  });

  it('so that all invariants hold', async () => {
    expect((await checkInvariants(books, 0)).laws.filter(({ ok }) => !ok)).toEqual([]);
  });
});

describe('a repair changes nothing', () => {
  it('if money has moved without an entry, also not through the coordinator alone', async () => {
    plant('debitAccount', unrecorded(-100));
    const gid = await order('tcc');
    expect(await attempt(gid)).toEqual(refused(/balance 900 .* entries give 1000/));
    await expect(shop.coordinator.repair(gid)).rejects.toThrow('does not prove');
    expect(await sums()).toEqual(sold);
  });

  it('in any service, if stock has moved without a movement', async () => {
    plant('debitAccount', skip);
    plant('reserveStock', (_, __, sql) =>
      query(sql, 'UPDATE inventory.products SET available = 9, sold = 1 WHERE sku = $1', sku),
    );
    expect(await attempt(await order())).toEqual(refused(/9 available/));
    expect(await sums()).toEqual({ ...sold, paid: 0 });
  });

  it('if the receiver of a rejected transfer has the money without a record', async () => {
    plant('deposit', unrecorded(30));
    expect(await attempt(await transfer('saga'))).toEqual(refused(/balance 1030/));
    expect(await sums()).toEqual({ ...untouched, paid: 30, paidByOther: -30 });
  });

  it.each([
    ['total_minor = 200', /total is 200, but its items cost 100/],
    [`total_minor = 200, items = jsonb_set(items, '{0,quantity}', '2')`, /stored something else/],
    ['account_id = gen_random_uuid()', /stored something else/],
  ])('if the order itself is wrong: %s', async (assignment, reason) => {
    const gid = await order();
    await query(shop.order, `UPDATE orders.orders SET ${assignment} WHERE id = $1`, gid);
    expect([await attempt(gid), await sums()]).toEqual([refused(reason), sold]);
  });

  it('if an added service violates its invariant, or has retired the transaction', async () => {
    const gid = await order('saga', { shipping: 'bookShipment' });
    for (const table of ['branches', 'fence'])
      await query(shipping, `DELETE FROM shipping.${table} WHERE gid = $1`, gid);
    expect(await attempt(gid)).toEqual(refused(/every shipment a branch/));
    await query(shipping, 'DELETE FROM shipping.shipments WHERE order_id = $1', gid);
    await query(shipping, 'UPDATE shipping.retention SET horizon = $1', uuidv7());
    expect([await attempt(gid), await sums()]).toEqual([refused(/retired/), sold]);
  });
});

it('an order whose own branch was lost ends when it is resumed', async () => {
  plant('confirmOrder', skip);
  const status = async () => (await shop.orders.byKey(customer, 'K')).order.status;
  await shop.place(customer, sku, 'saga', { idempotencyKey: 'K' });
  rollBack();
  expect(await status()).toBe('PENDING');
  await shop.place(customer, sku, 'saga', { idempotencyKey: 'K' });
  expect([await status(), await sums()]).toEqual(['CONFIRMED', sold]);
});

it('a repair does not believe a success that the books do not show', async () => {
  plant('debitAccount', withAmount(200));
  const idle = { readForRepair: (gid) => coordinators.readForRepair(gid), repair: async () => 'committed' };
  expect((await attempt(await order(), false, idle)).result).toBe('repair-incomplete');
});

it('a repair avoids a canary that gets all other requests', async () => {
  const inspected = [];
  const canary = {
    ...debitAccount,
    apply: async () => [{ result: 'applied', fresh: true }],
    inspect: (sql, goal) => inspected.push(goal) && debitAccount.inspect(sql, goal),
  };
  await services.serve('account', shop.account, [canary]);
  services.canaries.account = { percent: 100, addresses: [services.addresses.get('account').pop()] };
  await shop.takeOver();
  // An order reaches the stable instance while the stream to the canary is still opening.
  plant('debitAccount', skip);
  const gid = await order();
  expect([await repair(gid), await sums(), inspected]).toEqual(['committed', sold, []]);
});
