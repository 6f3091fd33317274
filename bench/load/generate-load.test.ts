import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { Recorder } from '#load/recorder.js';
import { generateLoad, ordersOf } from './generate-load.js';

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
  const load = generateLoad({
    port,
    clients: 2,
    seconds: 0.1,
    tokens: ['a', 'b'],
    requests: ordersOf(['mug']),
  });
  const { statuses } = await load.finally(() => server.close());
  expect([...requests].sort()).toEqual(['POST /api/orders Bearer a mug', 'POST /api/orders Bearer b mug']);
  expect(new Set(keys).size).toBe(keys.length);
  expect(statuses).toEqual({ 409: 1, 201: keys.length - 1 });
}, 60_000);

test('each reader asks for the path of its own customer, and the reads are counted by their server', async () => {
  const seen = new Set<string>();
  const server = createServer(({ url, headers }, response) => {
    seen.add(`${url} ${headers.authorization}`);
    response.setHeader('X-Read-From', `replica${url}`).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const requests = { method: 'GET', paths: ['/a', '/b'], pathOrder: 'by-client', expected: [200] };
  const load = generateLoad({ port, clients: 4, seconds: 2, tokens: ['a', 'b'], requests });
  const { servers, perSecond } = await load.finally(() => server.close());
  expect([...seen].sort()).toEqual(['/a Bearer a', '/b Bearer b']);
  expect(servers['replica/a'] + servers['replica/b']).toBe(2 * perSecond);
}, 60_000);

test('a response counts for the second in which it arrives, although its request was sent in the warm-up', () => {
  const recorder = new Recorder([{ name: 'bench', expected: [201] }], 3_000, 'same', true);
  const request = { kind: 0, client: 0, dueMs: 10, earlier: [] };
  for (const doneMs of [900, 2_500, 3_100]) recorder.answered(request, { status: 201, servedBy: '' }, doneMs);
  expect(recorder.takeReports()).toMatchObject([
    { second: 0, inTime: 1 },
    { second: 2, inTime: 1 },
    { second: 3, inTime: 0 },
  ]);
});
