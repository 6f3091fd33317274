import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Client } from 'pg';
import { lanesOf } from '#protocols/trace/lanes.js';
import { TestShop, tristate } from '../shop.js';
import { Customer, plentifulProducts, ShopClient } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

jest.setTimeout(600_000);

const values = ['--values', 'examples/shipping/values.yaml'];
const small = [
  '--set',
  'postgres.replicas=0,services.database-failover.replicas=0,store.replicas=0,services.search.replicas=0',
  '--set',
  'services.order.replicas=1,services.inventory.replicas=1,services.account.replicas=1,orders.retention=10s',
];
const atomicProtocols = ['saga', 'tcc', '2pc', '3pc'];

describe('the shipping service', () => {
  let shop: TestShop;
  let customer: Customer;
  let sku: string;
  let earlierOrder: string;

  const run = (...args: string[]) => tristate([...args, '--state', shop.stateFolder]);
  const tryUp = async (...options: string[]) => {
    await run('down');
    return tristate([...shop.upArguments, ...small, ...options]);
  };
  const up = async (...options: string[]) => {
    const { exitCode, stdout, stderr } = await tryUp(...options);
    if (exitCode !== 0) throw new Error(stdout + stderr);
  };
  const ended = (id: string) =>
    waitUntil(`the end of ${id}`, 60_000, async () => {
      const order = await customer.order(id);
      return order.status === 'PENDING' ? undefined : order;
    });
  const order = async (protocol: string, quantity = 1) => {
    const { body } = await customer.postOrder({ items: [{ sku, quantity }], protocol });
    const { id, order: rejected } = body as { id?: string; order?: { id: string } };
    return ended(id ?? rejected?.id ?? JSON.stringify(body));
  };
  const violated = async (...options: string[]) =>
    (await shop.verify(...options)).laws.filter(({ ok }) => !ok);
  const query = async (text: string, ...parameters: string[]) => {
    const port = (await shop.status()).processes.find(({ kind }) => kind === 'postgres')?.port;
    const password = readFileSync(
      join(shop.stateFolder, 'secrets/database-shipping.password'),
      'utf8',
    ).trim();
    const client = new Client({ host: '127.0.0.1', port, user: 'shipping', database: 'shipping', password });
    await client.connect();
    try {
      return (await client.query(text, parameters)).rows;
    } finally {
      await client.end();
    }
  };
  const shipmentsOf = (id: string) => query('SELECT status FROM shipping.shipments WHERE order_id = $1', id);
  const addressOf = async (id: string) =>
    (await query('SELECT address FROM shipping.shipments WHERE order_id = $1', id))[0]?.address;
  const untilAllAreReady = () =>
    waitUntil('the restart of the crashed process', 120_000, async () =>
      (await shop.status()).processes.every(({ state }) => state === 'ready') ? true : undefined,
    );

  beforeAll(async () => {
    shop = await TestShop.create(10);
    await up();
    customer = await Customer.ofOperator(shop);
    [{ sku }] = await plentifulProducts(customer);
    earlierOrder = (await order('saga')).id;
    await up(...values);
  });
  afterAll(() => shop.remove());

  it('joins a shop with earlier orders, and verify expects no shipment for them', async () => {
    expect(await customer.order(earlierOrder)).toMatchObject({ status: 'CONFIRMED' });
    expect(await customer.get(`/api/shipments/${earlierOrder}`)).toMatchObject({ status: 404 });
    const { ok, laws } = await shop.verify();
    expect(laws.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        'every CONFIRMED order with shipping has exactly one bookShipment, and every bookShipment such an order',
        'shipping: every branch has one shipment, and every shipment a branch',
      ]),
    );
    expect(ok).toBe(true);
  });

  it('is in the topology, and has failpoints', async () => {
    const { body } = await new ShopClient(shop.url, shop.adminToken).get('/control/topology');
    expect(body).toMatchObject({
      processes: expect.arrayContaining([expect.objectContaining({ name: 'shipping-2' })]),
    });
    expect((body as { links: string[][] }).links.filter((link) => link.includes('shipping'))).toEqual([
      ['nginx', 'shipping'],
      ['coordinator', 'shipping'],
      ['shipping', 'postgres'],
    ]);
    expect((await run('fault', 'points', 'shipping')).stdout).toContain('shipping.prepare.before-reply');
    const mistyped = await run('fault', 'add', 'shiping.try.before-log', 'crash', '--ttl', '5');
    expect(mistyped.stderr).toContain('Did you mean shipping.try.before-log?');
  });

  it.each([...atomicProtocols, 'none'])(
    'books a shipment under %s, which only its customer can read',
    async (protocol) => {
      const { id, status } = await order(protocol, 4);
      expect(status).toBe('CONFIRMED');
      // The order and the shipment learn of the decision at the same time.
      const shipment = await waitUntil('the shipment', 30_000, async () => {
        const { body } = await customer.get(`/api/shipments/${id}`);
        return (body as { status?: unknown }).status === 'BOOKED' ? body : undefined;
      });
      expect(shipment).toEqual({
        orderId: id,
        accountId: customer.accountId,
        size: 'large',
        address: null,
        status: 'BOOKED',
      });
      const stranger = await Customer.open(shop.url);
      expect(await stranger.get(`/api/shipments/${id}`)).toMatchObject({ status: 404 });
      expect(await new ShopClient(shop.url).get(`/api/shipments/${id}`)).toMatchObject({ status: 401 });
    },
  );

  it('takes the address of each order, also from orders that are stored together', async () => {
    const addresses = [...atomicProtocols, 'none'].flatMap((protocol) =>
      [1, 2, 3].map((number) => [protocol, `${number} ${protocol} 路 '; --`]),
    );
    const ids = await Promise.all(
      addresses.map(async ([protocol, address]) => {
        const { body } = await customer.postOrder({
          items: [{ sku, quantity: 1 }],
          protocol,
          data: { shipping: { address } },
        });
        return (await ended((body as { id: string }).id)).id;
      }),
    );
    for (const [index, id] of ids.entries()) expect(await addressOf(id)).toBe(addresses[index][1]);
  });

  it.each([
    [{ shipping: { address: ' ' } }, 'data.shipping.address'],
    [{ shipping: { address: 'a', totalMinor: 0 } }, 'data.shipping.totalMinor'],
    [{ shipping: { address: 'a\0' } }, 'data.shipping.address'],
    [{ shipping: { address: 'a'.repeat(5_000) } }, 'data.shipping'],
    [{ inventory: {} }, 'data.inventory'],
    [[], 'data'],
  ])('answers wrong data with 400 and its field (%#)', async (data, field) => {
    const before = await customer.balanceMinor();
    const answer = await customer.postOrder({ items: [{ sku, quantity: 1 }], protocol: 'none', data });
    expect(answer).toMatchObject({ status: 400, body: { code: 'validation-failed', errors: [{ field }] } });
    expect(await customer.balanceMinor()).toBe(before);
  });

  it('resumes an order with its address after kill -9, although the coordinator has never begun it', async () => {
    await run('fault', 'add', 'coordinator.execute.after-receive', 'drop-request', '--ttl', '60s');
    const { stdout } = await run(
      'order',
      '--json',
      '--sku',
      sku,
      '--data',
      '{"shipping": {"address": "1 Main St"}}',
    );
    const [{ id, outcome }] = JSON.parse(stdout).orders;
    expect(outcome).toBe('PENDING');
    const { pid } = (await shop.status()).processes.find(({ name }) => /^order\b/.test(name));
    process.kill(pid, 'SIGKILL');
    await run('fault', 'clear');
    expect(await waitUntil('the shipment', 60_000, () => addressOf(id))).toBe('1 Main St');
    await untilAllAreReady();
  });

  it('shows operators the error of its SQL, and completes the order once that is fixed', async () => {
    await query('ALTER TABLE shipping.shipments ADD CONSTRAINT typo CHECK (false) NOT VALID');
    const explained = await run('order', '--explain', '--timeout', '3', '--sku', sku);
    const [, id = ''] = /^PENDING +(\S+)/m.exec(explained.stdout) ?? [];
    await waitUntil('the missed deadline', 60_000, async () => (await violated('--wait', '0')).at(0));
    const outputs = [explained, await run('verify', '--wait', '0'), await run('transaction', id)];
    const { body } = await customer.postOrder({ items: [{ sku, quantity: 1 }] });
    const ofCustomer = await customer.get('/control/failing-branches');
    await query('ALTER TABLE shipping.shipments DROP CONSTRAINT typo');
    for (const { stdout } of outputs) {
      expect(stdout).toMatch(
        /shipping: bookShipment has failed .*\n.*check constraint "typo"\nFix the handler/,
      );
      expect(stdout).not.toMatch(/invariants hold|by hand/);
    }
    expect(JSON.stringify(body)).not.toContain('typo');
    expect([401, 403]).toContain(ofCustomer.status);
    expect(await ended((body as { id: string }).id)).toMatchObject({ status: 'CONFIRMED' });
    expect(await violated('--wait', '30')).toEqual([]);
    expect(await shipmentsOf(id)).toEqual([{ status: 'BOOKED' }]);
  });

  it.each(atomicProtocols)('refuses a large order under %s, which then costs nothing', async (protocol) => {
    const before = await customer.balanceMinor();
    const { id, ...rejected } = await order(protocol, 21);
    expect(rejected).toMatchObject({ status: 'REJECTED', code: 'parcel-too-large' });
    expect(await violated('--wait', '30')).toEqual([]);
    expect(await customer.balanceMinor()).toBe(before);
    expect(await shipmentsOf(id)).toEqual([]);
  });

  it.each([
    ['saga', 'coordinator.apply.after-receive=crash#3'],
    ['tcc', 'coordinator.decision.after-log=crash'],
    ['2pc', 'coordinator.decision.before-log=crash'],
    ['2pc', 'coordinator.decision.after-log=crash'],
    ['3pc', 'coordinator.pre-commit.after-log=crash'],
    ['3pc', 'shipping.pre-commit.after-receive=crash'],
    ['3pc', 'shipping.pre-commit.after-log=crash'],
    ['2pc', 'shipping.prepare.after-log=crash'],
    ['saga', 'shipping.apply.before-reply=drop-reply'],
  ])('has the outcome of its order under %s with %s, and a lane in the diagram', async (protocol, fault) => {
    await untilAllAreReady();
    const options = ['--sku', sku, '--protocol', protocol, '--fault', fault];
    const { stdout, stderr } = await run('order', '--explain', '--json', ...options);
    if (stdout === '') throw new Error(stderr);
    const { order: placed, events } = JSON.parse(stdout);
    expect(events).toContainEqual(
      expect.objectContaining({ what: expect.objectContaining({ kind: 'fault' }) }),
    );
    const services = new Set(lanesOf(events).map((lane) => lane.replace(/-\d$/, '')));
    expect([...services]).toEqual(['order', 'coordinator', 'inventory', 'account', 'shipping']);
    expect(await violated('--wait', '60')).toEqual([]);
    const expected = { CONFIRMED: [{ status: 'BOOKED' }], REJECTED: [] }[placed.outcome as string];
    expect(await shipmentsOf(placed.id)).toEqual(expected);
  });

  it('loses the fences of ended transactions to the retention, and keeps its shipments', async () => {
    await waitUntil('a deleted fence', 120_000, async () => {
      const unfenced = await query(
        'SELECT FROM shipping.shipments WHERE order_id NOT IN (SELECT gid FROM shipping.fence)',
      );
      return unfenced.length > 0 ? true : undefined;
    });
    expect(await violated('--wait', '30')).toEqual([]);
  });

  it('is found out by verify if it loses a shipment, or a whole branch', async () => {
    await untilAllAreReady();
    const { id } = await order('saga');
    await query('DELETE FROM shipping.shipments WHERE order_id = $1', id);
    expect(await violated()).toMatchObject([
      { name: expect.stringMatching(/^shipping: /), actual: `1 exceptions: ${id}` },
    ]);
    await query('DELETE FROM shipping.branches WHERE gid = $1', id);
    expect(await violated()).toMatchObject([
      { actual: `1 exceptions: ${id} is confirmed but nothing was taken` },
    ]);
  });

  it.each([
    [
      'orderBranch: bookShipmnet',
      'orderBranch is bookShipmnet, but the actions of its handlers are: bookShipment',
    ],
    ['routes: [/api/shipment]', 'add its path to services.shipping.routes'],
    ['participant: false, orderBranch: null', 'set services.shipping.participant to true'],
  ])('does not start with %s', async (mistake, complaint) => {
    const file = join(shop.stateFolder, 'logs/mistake.yaml');
    writeFileSync(file, `services: { shipping: { replicas: 1, ${mistake} } }`);
    const { exitCode, stderr } = await tryUp(...values, '--values', file);
    expect(stderr).toContain(complaint);
    expect(exitCode).toBe(1);
  });
});
