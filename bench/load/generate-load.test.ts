import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { generateLoad } from './generate-load.js';

test('each order has a new key and the token of its customer, and every response is counted', async () => {
  const keys: unknown[] = [];
  const requests = new Set<string>();
  const server = createServer((request, response) => {
    const { method, url, headers } = request;
    response.statusCode = keys.push(headers['idempotency-key']) === 1 ? 409 : 201;
    void text(request).then((body) => {
      requests.add(`${method} ${url} ${headers.authorization} ${body}`);
      response.end('{}');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const customers = ['a', 'b'].map((token) => ({ token, path: '/orders' }));
  const load = generateLoad({ port, clients: 2, seconds: 0.1, customers, bodies: ['mug'] });
  const { statuses } = await load.finally(() => server.close());
  expect([...requests].sort()).toEqual(['POST /orders Bearer a mug', 'POST /orders Bearer b mug']);
  expect(new Set(keys).size).toBe(keys.length);
  expect(statuses).toEqual({ 409: 1, 201: keys.length - 1 });
}, 60_000);
