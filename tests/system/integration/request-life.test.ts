import { once } from 'node:events';
import { ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterEach, expect, it, jest } from '@jest/globals';
import Fastify from 'fastify';
import { Gate } from '#service-kit/http/gate.js';
import { RequestLife } from '#service-kit/http/request-life.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { Admission } from '#service-kit/overload/admission.js';
import { waitUntil } from '../e2e/wait-until.js';

const servers = [];
afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

const until = (what: string, holds: () => boolean) => waitUntil(what, 10_000, () => holds() || undefined);

const read = 'GET /api/orders HTTP/1.1\r\nHost: shop\r\n\r\n';

/** Sends `text` on one connection, which reads nothing. A request is answered when the test calls its entry of `answers`. */
async function send(text: string) {
  const metrics = new Metrics({ service: 'test', process: 'test' });
  const config = { enabled: true, ordersInFlight: 8, readsInFlight: 8 };
  const admission = new Admission({ config, orderDeadlineMs: 2_000, settings: { sheds: true }, metrics });
  const sessions = { begin: () => undefined };
  const gate = new Gate(() => metrics.traffic.inFlight);
  const fastify = Fastify({ forceCloseConnections: true });
  servers.push(fastify);
  new RequestLife({ name: 'test' }, undefined, gate, {}, sessions, metrics, admission).install(fastify);
  const answers = [];
  const keep = (_request, reply) => void answers.push((body = {}) => void reply.send(body));
  fastify.get('/api/orders', keep).post('/api/orders', { config: { priority: 'order' } }, keep);
  await fastify.listen({ host: '127.0.0.1', port: 0 });
  const client = connect((fastify.server.address() as AddressInfo).port, '127.0.0.1').on(
    'error',
    () => undefined,
  );
  client.write(text);
  await once(fastify.server, 'request');
  return { client, answers, admission, gate, traffic: metrics.traffic };
}

it('starts a pipelined request only after the earlier response, and never after its caller has left', async () => {
  const { client, answers, admission, traffic } = await send(read.repeat(3));
  await until('the first read', () => answers.length === 1);
  expect(admission.inFlight).toBe(1);
  answers[0]();
  await until('the second read', () => answers.length === 2);
  client.destroy();
  await until('the end of the second read', () => admission.inFlight === 0);
  expect([answers.length, traffic.inFlight, traffic.abandoned]).toEqual([2, 0, 1]);
});

it('gives a stalled body no place, closes the gate without it, and holds it there when it arrives', async () => {
  const head =
    'POST /api/orders HTTP/1.1\r\nHost: shop\r\nContent-Type: application/json\r\nContent-Length: 2';
  const { client, answers, admission, gate, traffic } = await send(`${head}\r\n\r\n{`);
  expect([admission.inFlight, traffic.inFlight]).toEqual([0, 0]);
  expect(await gate.change({ state: 'closed', forMs: 10_000 })).toBe(true);
  const pass = jest.spyOn(gate, 'pass');
  client.write('}');
  await until('the arrival at the gate', () => pass.mock.calls.length === 1);
  expect(traffic.inFlight).toBe(0);
  await gate.change({ state: 'open' });
  await until('the start of the order', () => answers.length === 1);
});

it('sets no timer for a slow reader on a response that the kernel takes at once', async () => {
  const { answers, admission, traffic } = await send(read);
  await until('the read', () => answers.length === 1);
  const setTimer = jest.spyOn(ServerResponse.prototype, 'setTimeout');
  answers[0]();
  await until('the end of the read', () => admission.inFlight === 0);
  expect([setTimer.mock.calls.length, traffic.inFlight, traffic.abandoned]).toEqual([0, 0, 0]);
});

it('frees the place of a response that its client does not read, and closes the gate without it', async () => {
  const { answers, admission, gate, traffic } = await send(read.repeat(2));
  await until('the first read', () => answers.length === 1);
  // Larger than the buffers of the kernel.
  answers[0](Buffer.alloc(64 * 1024 * 1024));
  expect(await gate.change({ state: 'closed', forMs: 10_000 })).toBe(true);
  expect([answers.length, admission.inFlight, traffic.abandoned]).toEqual([1, 0, 0]);
});
