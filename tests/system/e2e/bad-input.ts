import { randomUUID } from 'node:crypto';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { createSigner } from 'fast-jwt';
import { type BadBody, badAccounts, badCredentials, badOrders } from './bad-bodies.js';
import { expectProblem } from './expect-problem.js';
import { rawCall } from './raw-call.js';
import { GOOD_ORDER, JSON_BODY, postRaw, snapshotOf } from './rejected-request.js';
import { type Answer, Customer, problemSchema } from './shop-client.js';
import type { TestShop } from './shop.js';

const BAD_QUERIES: [query: string, field: string][] = [
  ['page=0', 'page'],
  ['page=-1', 'page'],
  ['page=1.5', 'page'],
  ['page=two', 'page'],
  ['page=1e3', 'page'],
  ['page=', 'page'],
  ['page=99999999999999999999', 'page'],
  ['page=1&page=2', 'page'],
  ['pageSize=0', 'pageSize'],
  ['pageSize=101', 'pageSize'],
  [`query=${'x'.repeat(500)}`, 'query'],
  ['query=%00', 'query'],
  ['query=a&query=b', 'query'],
  ['order=price', 'order'],
];

/** Invalid requests by section, with their error code. None of them may have an effect. */
export function describeBadInput(shop: () => TestShop): void {
  let customer: Customer;

  beforeAll(async () => {
    customer = await Customer.open(shop().url);
  });

  const snapshot = (): Promise<unknown> => snapshotOf(customer);
  const post = (path: string, body: string | Buffer, headers?: Record<string, string>): Promise<Answer> =>
    postRaw(customer, path, body, headers);

  const expectRefusal = async (path: string, { body, status, code, field }: BadBody): Promise<void> => {
    const before = await snapshot();
    const problem = expectProblem(await post(path, body), status, code);
    if (field !== undefined) {
      expect(problem.errors?.map((error) => error.field)).toContain(field);
    }
    expect(await snapshot()).toEqual(before);
  };

  it.each(badOrders)('rejects an order: $name', (row) => expectRefusal('/api/orders', row));
  it.each(badAccounts)('rejects a new account: $name', (row) => expectRefusal('/api/accounts', row));
  it.each(badCredentials)('rejects credentials: $name', (row) => expectRefusal('/api/tokens', row));

  describe('the content type', () => {
    it.each([
      'text/plain',
      'application/x-www-form-urlencoded',
      'multipart/form-data; boundary=x',
      'application/jsonp',
      'json',
    ])('%s is rejected', async (contentType) => {
      const before = await snapshot();
      expectProblem(
        await post('/api/orders', GOOD_ORDER, { 'content-type': contentType }),
        415,
        'unsupported-media-type',
      );
      expect(await snapshot()).toEqual(before);
    });
  });

  describe('the Idempotency-Key', () => {
    const withKey = (headers: Record<string, string | string[]>, body = GOOD_ORDER): Promise<Answer> =>
      rawCall(shop().url, {
        method: 'POST',
        path: '/api/orders',
        body,
        headers: { authorization: `Bearer ${customer.token}`, ...JSON_BODY, ...headers },
      });

    it.each<[string, Record<string, string | string[]>, string]>([
      ['missing', {}, 'idempotency-key-missing'],
      ['overlong', { 'idempotency-key': 'k'.repeat(300) }, 'idempotency-key-invalid'],
      ['sent twice', { 'idempotency-key': ['one', 'two'] }, 'idempotency-key-invalid'],
      ['not ASCII', { 'idempotency-key': 'sch\u00f6n' }, 'idempotency-key-invalid'],
    ])('%s is rejected', async (_name, headers, code) => {
      const before = await snapshot();
      const answer = await withKey(headers);
      expectProblem(answer, 400, code);
      expect(answer.text).toMatch(/idempotency-key/i);
      expect(await snapshot()).toEqual(before);
    });

    it('is checked after the token and the body, and before the protocol', async () => {
      expectProblem(await withKey({ authorization: 'Bearer nonsense' }, '{}'), 401, 'unauthenticated');
      expectProblem(await withKey({}, '{}'), 400, 'validation-failed');
      const unknownProtocol = JSON.stringify({ ...JSON.parse(GOOD_ORDER), protocol: 'telepathy' });
      expectProblem(await withKey({}, unknownProtocol), 400, 'idempotency-key-missing');
    });

    it('empty is rejected', async () => {
      const answer = await withKey({ 'idempotency-key': '' });
      expect(answer.status).toBe(400);
      expect(problemSchema.parse(answer.body).code).toMatch(/^idempotency-key-(missing|invalid)$/);
    });
  });

  describe('the bearer token', () => {
    const claims = (): object => ({ sub: customer.accountId, owner: customer.owner });
    const sign = (key: string, options: object = {}): string =>
      createSigner({ key, algorithm: 'HS256', iss: 'tristate', expiresIn: 60_000, ...options })(claims());
    const base64 = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
    const inAnHour = (): number => Math.floor(Date.now() / 1_000) + 3_600;

    const tokens: [name: string, token: () => string][] = [
      ['no token at all', () => ''],
      ['not a token', () => 'Bearer nonsense'],
      ['three empty parts', () => 'Bearer ..'],
      ['another scheme', () => `Basic ${Buffer.from('alice:secret').toString('base64')}`],
      ['expired', () => `Bearer ${sign(shop().tokenKey, { clockTimestamp: Date.now() - 7_200_000 })}`],
      ['signed with another key', () => `Bearer ${sign('f'.repeat(64))}`],
      ['of another issuer', () => `Bearer ${sign(shop().tokenKey, { iss: 'somebody' })}`],
      ['signed with another algorithm', () => `Bearer ${sign(shop().tokenKey, { algorithm: 'HS512' })}`],
      [
        'not signed (alg none)',
        () =>
          `Bearer ${base64({ alg: 'none', typ: 'JWT' })}.${base64({ ...claims(), iss: 'tristate', exp: inAnHour() })}.`,
      ],
      [
        'with a changed claim',
        () => {
          const [head, , signature] = customer.token.split('.');
          return `Bearer ${head}.${base64({ sub: randomUUID(), owner: 'alice', iss: 'tristate', exp: inAnHour() })}.${signature}`;
        },
      ],
      ['with its signature cut off', () => `Bearer ${customer.token.split('.').slice(0, 2).join('.')}.`],
    ];

    it('is accepted with a valid signature', async () => {
      const token = sign(shop().tokenKey);
      expect((await customer.get('/api/orders', { token })).status).toBe(200);
    });

    it.each(tokens)('%s is rejected', async (_name, token) => {
      const before = await snapshot();
      expectProblem(
        await post('/api/orders', GOOD_ORDER, { authorization: token() }),
        401,
        'unauthenticated',
      );
      const account = await rawCall(shop().url, {
        path: `/api/accounts/${customer.accountId}`,
        headers: { authorization: token() },
      });
      expectProblem(account, 401, 'unauthenticated');
      expect(await snapshot()).toEqual(before);
    });
  });

  describe('paths', () => {
    it.each([
      '/api/orders/not-a-uuid',
      '/api/accounts/not-a-uuid',
      '/api/orders/1%27%20or%20%271',
      '/api/accounts/0',
    ])('%s is an invalid id', async (path) => {
      const answer = await customer.get(path);
      expect([400, 404]).toContain(answer.status);
      expectProblem(answer, answer.status, answer.status === 400 ? 'validation-failed' : 'not-found');
    });

    it.each(BAD_QUERIES)('/api/products?%s is rejected', async (query, field) => {
      const problem = expectProblem(
        await rawCall(shop().url, { path: `/api/products?${query}` }),
        400,
        'validation-failed',
      );
      expect(JSON.stringify(problem.errors)).toContain(field);
    });

    it.each(['PUT', 'DELETE', 'PATCH'])('%s /api/orders is refused', async (method) => {
      const answer = await rawCall(shop().url, {
        method,
        path: '/api/orders',
        headers: { authorization: `Bearer ${customer.token}` },
      });
      expect([404, 405]).toContain(answer.status);
      expectProblem(answer, answer.status, problemSchema.parse(answer.body).code);
    });
  });
}
