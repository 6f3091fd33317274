import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { reserveStock } from '#services/inventory/adapters/reserve-stock.js';
import { branchesOf } from '#services/order/domain/branches.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { balanceOf, newAccount, newProduct, stockOf } from '../../system/integration/branch-fixtures.js';
import { CoordinatedShopForTest } from '../../system/database/coordinated-shop-for-test.js';
import { newPostgresForTest } from '../../system/integration/postgres-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres);
const { gates } = services;
const sameKey = { idempotencyKey: 'K' };
let shop: Awaited<ReturnType<typeof services.start>>;
let customer: string;
let sku: string;

beforeAll(async () => {
  shop = await services.start();
});
afterAll(async () => {
  await services.stop();
  await postgres.remove();
});
beforeEach(async () => {
  [customer, sku] = [await newAccount(shop.account, 200), await newProduct(shop.inventory, 5)];
});

/** The payments and items of the customer, and the outcome of each order from the oldest. */
async function books() {
  const { items } = await shop.orders.ofAccount(customer, 1, 10);
  return {
    paid: 200 - (await balanceOf(shop.account, customer)),
    taken: 5 - (await stockOf(shop.inventory, sku)).available,
    orders: items.map(({ status, code }) => code ?? status).reverse(),
  };
}

/** Occupies the coordinator with an order of another customer. The returned function lets that order end. */
async function fillCoordinator() {
  const held = gates.hold('coordinator.begin.before-log');
  const placed = shop.place(await newAccount(shop.account, 100), await newProduct(shop.inventory, 1), 'saga');
  const { release } = await held;
  return () => {
    release();
    return placed;
  };
}

describe('one key pays at most once', () => {
  it.each([
    ['tcc', 'same'],
    ['tcc', 'next'],
    ['saga', 'same'],
    ['2pc', 'same'],
    ['3pc', 'next'],
  ] as const)('if a retry of a refused %s order finds room in the %s term', async (protocol, term) => {
    const makeRoom = await fillCoordinator();
    const refusal = gates.hold('coordinator.execute.before-reply');
    const first = shop.place(customer, sku, protocol, sameKey);
    const { release } = await refusal;
    await makeRoom();
    if (term === 'next') await shop.takeOver();
    const retry = await shop.place(customer, sku, protocol, sameKey);
    release();
    expect([await first, retry]).toEqual(['overloaded', 'overloaded']);
    expect(await shop.place(customer, sku, protocol, sameKey)).toBe('CONFIRMED');
    expect(await books()).toEqual({ paid: 100, taken: 1, orders: ['too-many-orders', 'CONFIRMED'] });
  });

  it('if a retry meets a full coordinator, and the first request arrives later', async () => {
    const arrival = gates.hold('coordinator.execute.after-receive');
    const first = shop.place(customer, sku, 'tcc', sameKey);
    const { release } = await arrival;
    const makeRoom = await fillCoordinator();
    expect(await shop.place(customer, sku, 'tcc', sameKey)).toBe('PENDING');
    await makeRoom();
    release();
    expect(await first).toBe('CONFIRMED');
    expect(await books()).toEqual({ paid: 100, taken: 1, orders: ['CONFIRMED'] });
  });

  it('if the first request reaches a full coordinator after an earlier term has committed its retry', async () => {
    await shop.place(customer, sku, 'tcc', sameKey);
    const { order } = (await shop.orders.byKey(customer, 'K'))!;
    await shop.takeOver();
    const makeRoom = await fillCoordinator();
    const late = { gid: order.id, protocol: 'tcc', branches: branchesOf(order), correlationId: '' } as const;
    const ending = await shop.coordinator.execute(late, false);
    await makeRoom();
    expect(ending).toEqual({ outcome: 'committed' });
  });

  it('if the default protocol changes between a request and its retry', async () => {
    for (const protocol of ['saga', 'tcc'] as const)
      expect(await shop.place(customer, sku, protocol, { ...sameKey, isDefaultProtocol: true })).toBe(
        'CONFIRMED',
      );
    expect(await shop.place(customer, sku, 'tcc', sameKey)).toBe('key-reused');
    expect(await books()).toEqual({ paid: 100, taken: 1, orders: ['CONFIRMED'] });
  });
});

describe('an order whose own branch has committed before the account', () => {
  it.each([
    ['tcc', 'confirm'],
    ['2pc', 'commit'],
    ['3pc', 'do-commit'],
  ] as const)('stays PENDING under %s until the account has committed too', async (protocol, phase) => {
    const held = gates.hold(`account.${phase}.after-receive`);
    gates.dropping.add(`account.${phase}.before-reply`);
    const ownBranch = gates.hold(`order.${phase}.before-reply`);
    const placed = shop.place(customer, sku, protocol, sameKey);
    (await ownBranch).release();
    const { order } = (await shop.orders.byKey(customer, 'K'))!;
    const reads = [order, await shop.orders.byId(order.id), ...(await shop.orders.unfinished(0, 100))];
    expect(reads.filter((read) => read?.id === order.id).map((read) => read?.status)).toEqual(
      Array(3).fill('PENDING'),
    );
    expect((await books()).orders).toEqual(['PENDING']);
    gates.dropping.clear();
    (await held).release();
    await placed;
    expect(await shop.place(customer, sku, protocol, sameKey)).toBe('CONFIRMED');
    expect(await books()).toEqual({ paid: 100, taken: 1, orders: ['CONFIRMED'] });
  });
});

describe('a repair', () => {
  /** The account aborts alone while the others commit. Then the customer spends all the money. */
  async function divergeAndSpend(): Promise<string> {
    gates.dropping.add('account.pre-commit.after-receive').add('account.do-commit.after-receive');
    await shop.place(customer, sku, '3pc', sameKey);
    gates.dropping.clear();
    for (let order = 0; order < 2; order += 1) await shop.place(customer, sku, 'saga');
    expect(await books()).toEqual({ paid: 200, taken: 3, orders: ['CONFIRMED', 'CONFIRMED', 'CONFIRMED'] });
    return (await shop.orders.byKey(customer, 'K'))!.order.id;
  }
  const repaired = { paid: 200, taken: 2, orders: ['undone-by-repair', 'CONFIRMED', 'CONFIRMED'] };

  it('undoes a diverged order of 3PC whose money is spent', async () => {
    const gid = await divergeAndSpend();
    expect(await shop.coordinator.repair(gid)).toBe('undone');
    expect(await shop.coordinator.repair(gid)).toBe('nothing-to-repair');
    expect(await books()).toEqual(repaired);
  });

  it('completes one that release 0.1.0 has left with the stock returned and the order CONFIRMED', async () => {
    const gid = await divergeAndSpend();
    await shop.log.command('undoing', `INSERT INTO coordinator.log (gid, kind) VALUES ('${gid}', 'undoing')`);
    await reserveStock(() => undefined).cancel(shop.inventory, [{ gid, branch: 0, code: 'aborted-alone' }]);
    expect(await shop.coordinator.repair(gid)).toBe('undone');
    expect(await books()).toEqual(repaired);
  });

  it('refunds an order of TCC that release 0.1.0 has both rejected and charged', async () => {
    const decision = gates.hold('coordinator.decision.before-log');
    const placed = shop.place(customer, sku, 'tcc');
    const { gid, release } = await decision;
    await shop.orders.reject(gid, 'too-many-orders');
    release();
    const isCharged = async () =>
      (await debitAccount.find(shop.account, { gid, branch: 1 }))?.state === 'confirmed';
    await waitUntil('the order is charged', 30_000, async () => (await isCharged()) || undefined);
    await placed;
    expect(await shop.coordinator.repair(gid)).toBe('undone');
    expect(await books()).toEqual({ paid: 0, taken: 0, orders: ['undone-by-repair'] });
  });
});
