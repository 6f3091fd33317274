import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { orderAction } from '#contract/order/order-action.js';
import { migrate } from '#database/postgres/migrations.js';
import { readFailingBranches } from '#services/control-plane/adapters/failing-branches.js';
import { OrderAudit } from '#services/order/adapters/order-audit.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { defineHandler } from '#transactions/participant/define-handler.js';
import { CoordinatedShopForTest } from '../../system/database/coordinated-shop-for-test.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { balanceOf, newAccount, newProduct } from '../../system/integration/branch-fixtures.js';
import { newPostgresForTest, silent } from '../../system/integration/postgres-for-test.js';

const postgres = newPostgresForTest();
const services = new CoordinatedShopForTest(postgres);
const query = (sql, text, ...values) => sql.run({ name: `test-${randomUUID()}`, text }, values);
const alphabetical = { coupons: 'redeem', gifts: 'wrap' };
const giftsFirst = { gifts: 'wrap', coupons: 'redeem' };
const data = { coupons: { code: 'A', tags: [1, 2] }, gifts: '生日快乐 🎁' };
let shop, clients, customer, sku, seen, statement;

async function newService(name, action, schema) {
  const config = await postgres.create(name);
  for (const { directory, table } of participantMigrations(name))
    await migrate(config, name, directory, silent, table);
  const handler = defineHandler({
    action: orderAction(name, action, schema),
    schema: name,
    async apply(sql, payload) {
      if (name === 'gifts') await query(sql, statement);
      seen.set(name, payload.data);
    },
    compensate: () => Promise.resolve(),
  });
  return [postgres.connect(config), [handler]];
}

beforeAll(async () => {
  shop = await services.start({
    coupons: await newService(
      'coupons',
      'redeem',
      z.strictObject({ code: z.string(), tags: z.array(z.int()) }),
    ),
    gifts: await newService('gifts', 'wrap', z.string()),
  });
  clients = services.clientsOf('control-plane');
});
afterAll(async () => {
  clients.close();
  await services.stop();
  await postgres.remove();
});
beforeEach(async () => {
  [customer, sku] = [await newAccount(shop.account, 200), await newProduct(shop.inventory, 5)];
  [seen, statement] = [new Map(), 'SELECT'];
});

const place = (protocol, more, added = giftsFirst) =>
  shop.place(customer, sku, protocol, { idempotencyKey: 'K', ...more }, added);

describe.each(['saga', 'tcc', '2pc', '3pc', 'none'])('under %s', (protocol) => {
  it('each service gets only its own data', async () => {
    expect(await place(protocol, { data })).toBe('CONFIRMED');
    expect(Object.fromEntries(seen)).toEqual(data);
  });

  it('data that a schema rejects, or that has no service, leaves no order and costs nothing', async () => {
    for (const wrong of [{ ...data, gifts: 1 }, { account: 1 }, { constructor: 1 }])
      expect(await place(protocol, { data: wrong })).toBe('invalid-data');
    expect(await shop.orders.ofAccount(customer, 1, 1)).toMatchObject({ total: 0 });
    expect(await balanceOf(shop.account, customer)).toBe(200);
  });
});

describe('the idempotency key', () => {
  it('covers the data, whatever the order of its keys', async () => {
    await place('saga', { data });
    const reordered = { gifts: data.gifts, coupons: { tags: [1, 2], code: 'A' } };
    expect(await place('saga', { data: reordered })).toBe('CONFIRMED');
    for (const other of [undefined, { ...data, coupons: { code: 'A', tags: [2, 1] } }, { gifts: 1 }])
      expect(await place('saga', { data: other })).toBe('key-reused');
    expect(await balanceOf(shop.account, customer)).toBe(100);
  });

  it('still gets its order after the service has been removed', async () => {
    await place('saga', { data });
    expect(await place('saga', { data }, { coupons: 'redeem' })).toBe('CONFIRMED');
  });
});

it('an order without data has the hash, the row and the payload of release 0.10', async () => {
  await place('saga', { data: {} }, alphabetical);
  const { order, requestHash } = await shop.orders.byKey(customer, 'K');
  const [{ hash }] = await query(
    shop.order,
    `SELECT encode(sha256($1), 'base64') AS hash`,
    `["saga",[["${sku}",1]]]`,
  );
  expect(requestHash).toBe(Buffer.from(hash, 'base64').toString('base64url'));
  expect(
    await query(shop.order, 'SELECT * FROM orders.added_branches WHERE order_id = $1', order.id),
  ).toEqual([{ order_id: order.id, actions: alphabetical, details: null }]);
  const { intent } = await new OrderAudit(shop.order).readIntent(order.id);
  expect(intent.branches[2].payload.toString()).toBe(
    `{"accountId":"${customer}","items":[{"sku":"${sku}","quantity":1,"priceMinor":100}],"totalMinor":100}`,
  );
});

it('a stored order resumes with its data and its sequence, although the declaration has changed', async () => {
  const held = services.gates.hold('coordinator.execute.after-receive');
  const first = place('saga', { data });
  const { gid, release } = await held;
  expect(await place('saga', { data }, alphabetical)).toBe('CONFIRMED');
  release();
  await first;
  expect([...seen]).toEqual([
    ['gifts', data.gifts],
    ['coupons', data.coupons],
  ]);
  const { intent } = await new OrderAudit(shop.order).readIntent(gid);
  expect(intent.branches.map(({ participant }) => participant)).toEqual([
    'inventory',
    'account',
    'gifts',
    'coupons',
    'order',
  ]);
});

it.each([
  ['SELECT acount_id FROM gifts.fence', 'column "acount_id" does not exist'],
  ['SELECT FROM gifts.fenec', 'relation "gifts.fenec" does not exist'],
])('the error of %s is reported until the handler is fixed', async (wrong, error) => {
  const read = () => readFailingBranches(clients, ['coupons', 'gifts']);
  statement = wrong;
  const placed = place('saga', {});
  const failing = await waitUntil('the report', 30_000, async () => (await read()).at(0));
  statement = 'SELECT';
  expect(failing).toMatchObject({ service: 'gifts', action: 'wrap', phase: 'apply', error });
  expect(await placed).toBe('CONFIRMED');
  expect(await read()).toEqual([]);
});
