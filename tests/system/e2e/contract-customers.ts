import { randomUUID } from 'node:crypto';
import { beforeAll, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import type { Shop } from './contract.js';
import { Customer, ShopClient, type Answer } from './shop-client.js';
import { waitUntil } from './wait-until.js';

const maxAmountMinor = 1_000_000_000_000;
const seed = 20_270_105;
const requestCount = 120;
const skus = ['LIMIT-DEAR', 'LIMIT-FREE'];

const text = (maxLength: number) =>
  fc.oneof(
    fc.constantFrom('', ' ', '\0', '\ud800', '__proto__', 'constructor', "'; --", '%_\\', '\u001b[2J'),
    fc.constantFrom('x', '\ufdfa').map((character) => character.repeat(maxLength)),
    fc.constant('x'.repeat(maxLength + 1)),
  );
/** Most values are valid, so that most requests reach the books. */
const mostly = <T>(valid: fc.Arbitrary<T>, other: fc.Arbitrary<unknown>) =>
  fc.oneof({ arbitrary: valid, weight: 8 }, other);
const amount = (max: number) =>
  mostly(fc.constantFrom(1, max - 1, max), fc.constantFrom(0, -1, 0.5, max + 1, 2 ** 53, 1e308, null));
const protocol = mostly(fc.constantFrom(undefined, 'saga', 'tcc', '2pc', '3pc', 'none', ' NONE'), text(32));
const key = mostly(fc.uuid(), fc.constantFrom('__proto__', 'k'.repeat(128), 'k'.repeat(129), `'"\\`));
const item = fc.record({ sku: mostly(fc.constantFrom(...skus), text(64)), quantity: amount(1_000) });
const maxOrder = Array.from({ length: 100 }, (_, index) => ({ sku: `NO-${index}`, quantity: 1_000 }));
const items = mostly(
  fc.uniqueArray(item, { minLength: 1, maxLength: 2, selector: ({ sku }) => sku }),
  fc.constant(maxOrder),
);
const count = fc.constantFrom('0', '1', '100', '1000000', '999999999');

function publicRequests(accountIds: readonly string[]) {
  const post = (path: string, fields: Record<string, fc.Arbitrary<unknown>>) =>
    fc.record({ method: fc.constant('POST'), path: fc.constant(path), body: fc.record(fields), key });
  const get = (path: fc.Arbitrary<string>) =>
    fc.record({ method: fc.constant('GET'), path, body: fc.constant(undefined), key });
  const inUrl = (maxLength: number) =>
    text(maxLength).map((one) => encodeURIComponent(Buffer.from(one).toString()));
  const toAccountId = mostly(
    fc.constantFrom(...accountIds, ...accountIds.map((id) => id.toUpperCase())),
    fc.uuid(),
  );
  return fc.oneof(
    { weight: 8, arbitrary: post('/api/orders', { items, protocol }) },
    {
      weight: 8,
      arbitrary: post('/api/transfers', { toAccountId, amountMinor: amount(maxAmountMinor), protocol }),
    },
    post('/api/accounts', {
      owner: text(64),
      password: text(200),
      openingBalanceMinor: amount(maxAmountMinor),
    }),
    post('/api/tokens', { owner: text(64), password: text(200) }),
    get(
      fc
        .tuple(inUrl(100), count, count)
        .map(([query, page, size]) => `/api/products?query=${query}&page=${page}&pageSize=${size}`),
    ),
    get(
      fc
        .tuple(fc.constantFrom('products', 'orders', 'transfers', 'accounts'), inUrl(64))
        .map((parts) => `/api/${parts.join('/')}`),
    ),
  );
}

/** Nothing that a customer sends without the admin token may break an invariant. */
export function describeCustomers(shop: () => Shop, hasCoordinator: boolean): void {
  let customers: [empty: Customer, full: Customer, half: Customer];

  beforeAll(async () => {
    const operator = new ShopClient(shop().url, shop().adminToken);
    for (const [index, sku] of skus.entries()) {
      const body = { sku, name: 'Limit', priceMinor: index === 0 ? 100_000_000 : 1, available: 100_000_000 };
      expect((await operator.call('POST', '/control/products', { body })).status).toBe(201);
    }
    const open = (balanceMinor: number) => Customer.open(shop().url, balanceMinor);
    customers = [await open(0), await open(maxAmountMinor), await open(maxAmountMinor / 2)];
  });

  if (hasCoordinator)
    it('refuses the protocols 3pc and none, also with a wrong admin token', async () => {
      const [empty, full, half] = customers;
      for (const unsafe of ['none', '3pc', ' NONE'])
        for (const permission of [{}, { 'x-admin-token': empty.token }]) {
          const headers = { 'idempotency-key': randomUUID(), ...permission };
          const order = { items: [{ sku: skus[0], quantity: 1_000 }], protocol: unsafe };
          const transfer = { toAccountId: full.accountId, amountMinor: 500, protocol: unsafe };
          for (const { status, body } of [
            await empty.call('POST', '/api/orders', { body: order, headers }),
            await half.call('POST', '/api/transfers', { body: transfer, headers }),
          ]) {
            const detail = expect.stringMatching(
              /^Nothing was done.*X-Admin-Token.*orders\.allowUnsafeProtocols/,
            );
            expect([status, body]).toMatchObject([403, { code: 'protocol-not-allowed', detail }]);
          }
        }
      expect(await empty.read('/api/orders')).toMatchObject({ total: 0 });
      expect(await half.latestBalanceMinor()).toBe(maxAmountMinor / 2);
    });

  if (hasCoordinator)
    it('answers a known key of the protocol 3pc, although the retry has no admin token', async () => {
      const customer = await Customer.open(shop().url, 1_000);
      for (const [path, request] of Object.entries({
        '/api/orders': { items: [{ sku: skus[1], quantity: 1 }] },
        '/api/transfers': { toAccountId: (await Customer.open(shop().url)).accountId, amountMinor: 1 },
      })) {
        const [body, key] = [{ ...request, protocol: '3pc' }, { 'idempotency-key': randomUUID() }];
        const send = (permission) =>
          waitUntil(`the outcome of ${path}`, 60_000, async () => {
            const answer = await customer.call('POST', path, { body, headers: { ...key, ...permission } });
            return [202, 429, 503].includes(answer.status)
              ? undefined
              : [answer.status, answer.headers.get('location')];
          });
        const first = await send({ 'x-admin-token': shop().adminToken });
        expect(first[1]).toContain(path);
        expect(await send({})).toEqual(first);
      }
    });

  it(`keeps the invariants under every public field at its limits (seed ${seed})`, async () => {
    const requests = await fc.sample(publicRequests(customers.map(({ accountId }) => accountId)), {
      seed,
      numRuns: requestCount,
    });
    const statuses = new Set<number>();
    await Promise.all(
      customers.map(async (customer, number) => {
        for (const { method, path, body, key: sent } of requests.filter(
          (_, index) => index % customers.length === number,
        )) {
          const send = (): Promise<Answer> =>
            customer.call(method, path, { body, headers: { 'idempotency-key': sent } });
          // Without a coordinator, only the retry of the customer ends a pending order.
          const { status } = await waitUntil(`the outcome of ${path}`, 60_000, async () => {
            const answer = await send();
            return [202, 429, 503].includes(answer.status) ? undefined : answer;
          });
          expect({ path, body, isServerError: status >= 500 }).toEqual({ path, body, isServerError: false });
          statuses.add(status);
        }
      }),
    );
    expect([...statuses]).toEqual(expect.arrayContaining([201, 400, 409, 422]));
    const control = new ControlClient(new FrontDoorClient(shop().url), shop().adminToken);
    expect((await control.invariants(30_000)).laws.filter(({ ok }) => !ok)).toEqual([]);
  });
}
