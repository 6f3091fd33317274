import { beforeAll, describe, expect, it } from '@jest/globals';
import { expectProblem } from './expect-problem.js';
import type { TestShop } from './shop.js';
import { rawCall, sendBytes } from './raw-call.js';
import { GOOD_ORDER, postRaw, snapshotOf } from './rejected-request.js';
import { Customer, problemSchema } from './shop-client.js';

/** Path traversals in spellings that have affected other servers. */
const TRAVERSALS = [
  '/api/../../../../etc/passwd',
  '/api/products/../../../etc/passwd',
  '/api/products/..%2f..%2f..%2fetc%2fpasswd',
  '/api/products/%2e%2e%2f%2e%2e%2fetc%2fpasswd',
  '/api/products/%2e%2e/%2e%2e/control/topology',
  '/api/products/..%5c..%5cpackage.json',
  '/api/products/%252e%252e%252fetc%252fpasswd',
  '/api/products/..%c0%af..%c0%afetc%c0%afpasswd',
  '/api/products/A%00.json',
  '/api/products/%ff',
  '/api/products/%zz',
  '/api/docs/../../../package.json',
  '/api/docs/%2e%2e/%2e%2e/package.json',
  '/api/docs/..%2f..%2fpackage.json',
  '/api/docs/..%5c..%5cpackage.json',
  '/api/orders/../../control/topology',
  '/control/../control/topology',
  '/..;/control/topology',
  '/etc/passwd',
];

/** Requests that nginx can reject before a service receives them. Both must respond with a problem. */
export function describeBadRequests(shop: () => TestShop): void {
  let customer: Customer;

  beforeAll(async () => {
    customer = await Customer.open(shop().url);
  });

  it('rejects a large body in chunks without a content length', async () => {
    const before = await snapshotOf(customer);
    const body = ' '.repeat(70 * 1024) + GOOD_ORDER;
    const answer = await postRaw(customer, '/api/orders', body, {}, true);
    expectProblem(answer, 413, 'body-too-large');
    expect(await snapshotOf(customer)).toEqual(before);
  });

  it('rejects a body of a megabyte, with a response or by closing the connection', async () => {
    const before = await snapshotOf(customer);
    const body = JSON.stringify({ items: ['A'.repeat(1024 * 1024)] });
    // If the server closes the connection during the upload, TCP resets it, and the response may be lost.
    const answer = await postRaw(customer, '/api/orders', body).catch(() => undefined);
    if (answer !== undefined) expectProblem(answer, 413, 'body-too-large');
    expect(await snapshotOf(customer)).toEqual(before);
  });

  it('rejects a bearer token of 20,000 characters', async () => {
    const answer = await rawCall(shop().url, {
      path: '/api/orders',
      headers: { authorization: `Bearer ${'x'.repeat(20_000)}` },
    });
    expect([answer.status, answer.text]).toEqual([
      expect.any(Number),
      expect.stringMatching(/"code":"[a-z-]+"/),
    ]);
    expectProblem(answer, answer.status, problemSchema.parse(answer.body).code);
    expect([400, 401, 431]).toContain(answer.status);
  });

  it.each(TRAVERSALS)('%s does not exist', async (path) => {
    const answer = await rawCall(shop().url, { path });
    expect([answer.status, answer.text]).toEqual([
      expect.any(Number),
      expect.stringMatching(/"code":"[a-z-]+"/),
    ]);
    const { code } = problemSchema.parse(answer.body);
    expectProblem(answer, answer.status, code);
    expect([400, 401, 403, 404]).toContain(answer.status);
    expect(answer.text).not.toMatch(/root:|"name": ?"tristate"|"processes"/);
  });

  describe('a request that is not HTTP', () => {
    const host = (): string => `Host: ${new URL(shop().url).host}\r\n`;

    it.each<[name: string, text: () => string]>([
      ['a line of noise', () => 'NOISE\r\n\r\n'],
      [
        'two lengths',
        () =>
          `POST /api/orders HTTP/1.1\r\n${host()}Content-Length: 2\r\nContent-Length: 20\r\nConnection: close\r\n\r\n{}`,
      ],
      [
        'a length and chunks',
        () =>
          `POST /api/orders HTTP/1.1\r\n${host()}Content-Length: 2\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n0\r\n\r\n`,
      ],
      [
        'a negative length',
        () => `POST /api/orders HTTP/1.1\r\n${host()}Content-Length: -1\r\nConnection: close\r\n\r\n`,
      ],
    ])('%s is rejected', async (_name, text) => {
      const answer = await sendBytes(shop().url, text());
      expect([answer.status, answer.text]).toEqual([400, answer.text]);
      expectProblem(answer, 400, 'bad-request');
    });
  });
}
