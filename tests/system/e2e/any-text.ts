import { randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ApiRequests, type ApiDocument, type ApiRequest } from './api-requests.js';
import { placeOrder } from './place-order.js';
import { rawCall } from './raw-call.js';
import { Customer } from './shop-client.js';
import type { TestShop } from './shop.js';

const SEED = 1987;
const RANDOM_TEXTS = 6;
const TIMEOUT_MS = 300_000;
/** Texts that PostgreSQL, protobuf, URLs or JavaScript's objects treat specially. Every field gets all of them. */
const AWKWARD_TEXTS = [
  '',
  'a zero\0byte',
  'half a pair \ud83d',
  '茶杯 é 𝄞 \u202e\r\n',
  `'"\\%_{},$1`,
  '__proto__',
  'constructor',
  '9'.repeat(30),
  'FFFFFFFF-FFFF-7FFF-BFFF-FFFFFFFFFFFF',
  'x'.repeat(3_000),
];
const anyText = fc.oneof(
  fc.string(),
  fc.string({ unit: 'binary' }),
  fc.string({ unit: 'binary-ascii' }),
  fc.json({ maxDepth: 1 }),
);

/** Accepted texts create products, accounts and short delays, so this runs after the other tests of a shop. */
export function describeAnyText(shop: () => TestShop): void {
  it('understands names in any letter case, and with underscores', async () => {
    const customer = await Customer.open(shop().url);
    const order = await placeOrder(customer, { items: [{ sku: 'MUG-BLU-1', quantity: 1 }], protocol: '2PC' });
    expect(order.body).toMatchObject({ protocol: expect.stringMatching(/^(?:2pc|local)$/) });
    const headers = { 'X-Consistency': 'READ_YOUR_WRITES' };
    expect((await rawCall(shop().url, { path: '/api/products?query=Teapot+', headers })).body).toMatchObject({
      total: 24,
    });
  });

  it(
    'answers any text in any field of its API document without an internal error',
    async () => {
      const { url, adminToken } = shop();
      const customer = await Customer.open(url);
      const document = (await rawCall(url, { path: '/api/openapi.json' })).body as ApiDocument;
      // No request may crash a process, or promote a replica.
      const requests = new ApiRequests(document, {
        owner: randomUUID,
        'Idempotency-Key': randomUUID,
        action: () => 'delay',
        to: () => 'nobody',
      });
      const fields = Object.entries(document.paths).flatMap(([route, methods]) =>
        Object.entries(methods).flatMap(([method, operation]) =>
          requests
            .fieldsOf(operation)
            .map(([name, fill]) => ({ label: `${method} ${route} ${name}`, method, route, fill })),
        ),
      );
      const failures: string[] = [];
      const accepted = new Set<string>();
      for (const [index, { label, method, route, fill }] of fields.entries()) {
        const token = route.startsWith('/control') ? adminToken : customer.token;
        for (const text of [
          ...AWKWARD_TEXTS,
          ...(await fc.sample(anyText, { seed: SEED + index, numRuns: RANDOM_TEXTS })),
        ]) {
          const { status } = await rawCall(url, { method, ...encode(route, fill(text), token) });
          if (status < 300) accepted.add(label);
          // nginx answers 502 if the request has ended its service.
          if (status === 500 || status === 502)
            failures.push(`${label} = ${JSON.stringify(text).slice(0, 80)}: ${status}`);
        }
      }
      expect(failures).toEqual([]);
      // The texts get past authentication and the checks of the other fields.
      expect([...accepted]).toEqual(
        expect.arrayContaining([
          'post /api/accounts .body.password',
          'post /api/orders .header.Idempotency-Key',
          'post /control/products .body.name',
          'get /api/products .query.query',
        ]),
      );
    },
    TIMEOUT_MS,
  );
}

function encode(
  route: string,
  { path, query, header, body }: ApiRequest,
  token: string,
): Parameters<typeof rawCall>[1] {
  const bytesOf = (value: string | number = ''): Buffer => Buffer.from(String(value));
  const inUrl = (value?: string | number): string => encodeURIComponent(bytesOf(value).toString());
  const search = Object.entries(query).map(([name, value]) => `${name}=${inUrl(value)}`);
  const headers: Record<string, string> = { authorization: `Bearer ${token}` };
  // HTTP cannot carry control characters in a header.
  for (const [name, value] of Object.entries(header))
    headers[name] = bytesOf(value)
      .toString('latin1')
      .replace(/[^ -~\x80-\xff]/g, '');
  if (body !== undefined) headers['content-type'] = 'application/json';
  return {
    path: `${route.replace(/\{(\w+)\}/g, (_, name: string) => inUrl(path[name]))}?${search.join('&')}`,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
  };
}
