import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { z } from 'zod';
import type { Shop } from './contract.js';
import { expectProblem } from './expect-problem.js';
import { pulseSchema } from '#contract/console/pulse.js';
import { topologySchema } from '#contract/control/schemas.js';
import { transactionSchema } from '#contract/control/fault-schemas.js';
import { finalOrder, placeOrder } from './place-order.js';
import { Customer, plentifulProducts, ShopClient } from './shop-client.js';

/** The routes of the public contract. */
const ROUTES: readonly [method: string, path: string][] = [
  ['post', '/api/accounts'],
  ['get', '/api/accounts/{id}'],
  ['post', '/api/tokens'],
  ['get', '/api/products'],
  ['get', '/api/products/{sku}'],
  ['post', '/api/orders'],
  ['get', '/api/orders'],
  ['get', '/api/orders/{id}'],
  ['post', '/api/transfers'],
  ['get', '/api/transfers/{id}'],
];

const openApiSchema = z.object({
  openapi: z.string().regex(/^3\./),
  paths: z.record(
    z.string(),
    z.record(z.string(), z.object({ responses: z.record(z.string(), z.unknown()) })),
  ),
});

const invariantsSchema = z.object({
  ok: z.boolean(),
  laws: z
    .array(z.object({ name: z.string(), ok: z.boolean(), expected: z.unknown(), actual: z.unknown() }))
    .min(1),
});

export function describeOperations(shop: () => Shop): void {
  const guest = (): ShopClient => new ShopClient(shop().url);
  const admin = (): ShopClient => new ShopClient(shop().url, shop().adminToken);

  it.each(['/api/products', '/api/products/NO-SUCH-SKU', '/api/orders', '/healthz', '/control/topology'])(
    'says who answered %s, and gives the correlation id back',
    async (path) => {
      const correlationId = randomUUID();
      const answer = await guest().get(path, { headers: { 'x-correlation-id': correlationId } });
      expect(answer.headers.get('x-served-by')).toMatch(/^[a-z]+(-[a-z0-9]+)*$/);
      expect(answer.headers.get('x-correlation-id')).toBe(correlationId);
      const own = await guest().get(path);
      expect(own.headers.get('x-correlation-id')).toMatch(/^[\w-]{8,}$/);
    },
  );

  it('is alive', async () => {
    expect((await guest().get('/healthz')).status).toBe(200);
  });

  it('has a page at / that leads to the API and to the console', async () => {
    const { status, headers, text } = await guest().get('/');
    expect([status, headers.get('content-type')]).toEqual([200, 'text/html; charset=utf-8']);
    expect(text).toContain('href="/api/docs"');
    expect(text).toContain('kubectl port-forward');
  });

  it('has counters in every process, and lets only an operator pause one', async () => {
    const { processes } = topologySchema.parse((await admin().get('/control/topology')).body);
    for (const { name, httpAddress } of processes) {
      const url = `http://${httpAddress}`;
      const pulse = pulseSchema.parse((await new ShopClient(url).get('/pulse')).body);
      expect(pulse).toMatchObject({ name, inFlight: 0 });
      const body = { act: 'pause', forMs: 1 };
      expectProblem(await new ShopClient(url).call('POST', '/self', { body }), 401, 'unauthenticated');
      const operator = new ShopClient(url, shop().adminToken);
      expectProblem(
        await operator.call('POST', '/self', { body: { act: 'stop' } }),
        400,
        'validation-failed',
      );
      expect((await operator.call('POST', '/self', { body })).status).toBe(202);
    }
  });

  it('serves the page of its API with all its files', async () => {
    let page = await guest().get('/api/docs');
    const moved = page.headers.get('location');
    if (moved !== null) page = await guest().get(new URL(moved, `${shop().url}/api/docs`).pathname);
    expect(page.status).toBe(200);
    expect(page.headers.get('content-type')).toMatch(/^text\/html/);
    expect((await guest().get('/api/docs/')).text).toBe(page.text);
    const base = new URL(moved ?? '/api/docs', `${shop().url}/api/docs`);
    const parts = [...page.text.matchAll(/(?:src|href)="([^"]+)"/g)].map(
      ([, part = '']) => new URL(part, base),
    );
    expect(parts.length).toBeGreaterThan(0);
    for (const part of parts) {
      // A page that loads from elsewhere does not work on a machine without the internet.
      expect(part.origin).toBe(shop().url);
      expect([part.pathname, (await guest().get(part.pathname)).status]).toEqual([part.pathname, 200]);
    }
  });

  it('describes every route of the contract in openapi.json', async () => {
    const answer = await guest().get('/api/openapi.json');
    expect(answer.status).toBe(200);
    const { paths } = openApiSchema.parse(answer.body);
    const described = Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method} ${path}`),
    );
    expect(described).toEqual(expect.arrayContaining(ROUTES.map(([method, path]) => `${method} ${path}`)));
  });

  it('implements every route of openapi.json, with a documented status', async () => {
    const { paths } = openApiSchema.parse((await guest().get('/api/openapi.json')).body);
    for (const [path, methods] of Object.entries(paths)) {
      for (const [method, { responses }] of Object.entries(methods)) {
        const address = path.replaceAll(/\{[^}]+\}/g, 'not-there');
        const answer = await guest().call(
          method.toUpperCase(),
          address,
          method === 'post' ? { body: {} } : {},
        );
        expect([method, path, Object.keys(responses), answer.status]).toEqual([
          method,
          path,
          expect.arrayContaining([`${answer.status}`]),
          answer.status,
        ]);
      }
    }
  });

  it('records the history of a confirmed and of a rejected order', async () => {
    const [product] = await plentifulProducts(guest());
    const rich = await Customer.open(shop().url);
    const poor = await Customer.open(shop().url, 0);
    for (const [customer, outcome] of [[rich, 'committed'] as const, [poor, 'aborted'] as const]) {
      const answer = await placeOrder(customer, { items: [{ sku: product.sku, quantity: 1 }] });
      const { id } = await finalOrder(customer, answer);
      const { body } = await admin().get(`/control/transactions/${id}`);
      const transaction = transactionSchema.parse(body);
      expect(transaction).toMatchObject({ outcome, missing: [] });
      const kinds = transaction.events.map(({ what }) => what.kind);
      expect(kinds).toEqual(expect.arrayContaining(['did', 'ended']));
    }
    expectProblem(await admin().get(`/control/transactions/${randomUUID()}`), 404, 'unknown-transaction');
  });

  it('allows /control only with the admin token', async () => {
    const customer = await Customer.open(shop().url);
    for (const path of ['/control/topology', '/control/invariants']) {
      expectProblem(await guest().get(path), 401, 'unauthenticated');
      expectProblem(await customer.get(path), 403, 'forbidden');
      expect((await admin().get(path)).status).toBe(200);
    }
  });

  it('does not accept the admin token for accounts and orders', async () => {
    const { accountId } = await Customer.open(shop().url);
    expectProblem(await admin().get(`/api/accounts/${accountId}`), 401, 'unauthenticated');
    expectProblem(await admin().get('/api/orders'), 401, 'unauthenticated');
  });

  it('keeps all invariants', async () => {
    const answer = await admin().get('/control/invariants?waitMs=15000');
    expect(answer.status).toBe(200);
    const { ok, laws } = invariantsSchema.parse(answer.body);
    expect(laws.filter((invariant) => !invariant.ok)).toEqual([]);
    expect(ok).toBe(true);
  });
}
