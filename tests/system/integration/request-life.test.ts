import { connect, type AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import Fastify from 'fastify';
import { Gate } from '#service-kit/http/gate.js';
import { RequestLife } from '#service-kit/http/request-life.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { Admission } from '#service-kit/overload/admission.js';
import { waitUntil } from '../e2e/wait-until.js';

const servers = [];
afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

const until = (what: string, holds: () => boolean) => waitUntil(what, 10_000, () => holds() || undefined);

/** Sends three reads on one connection. Each read is answered when the test calls its entry of `answers`. */
async function pipelineReads() {
  const metrics = new Metrics({ service: 'test', process: 'test' });
  const config = { enabled: true, ordersInFlight: 8, readsInFlight: 8 };
  const admission = new Admission({ config, orderDeadlineMs: 2_000, settings: { sheds: true }, metrics });
  const sessions = { begin: () => undefined };
  const parts = {
    config: { name: 'test', secrets: {} },
    metrics,
    admission,
    sessions,
    gate: new Gate(() => 0),
  };
  const fastify = Fastify({ forceCloseConnections: true });
  servers.push(fastify);
  new RequestLife(parts, undefined, 'close').install(fastify);
  const answers = [];
  fastify.get('/api/orders', (_request, reply) => void answers.push(() => void reply.send({})));
  await fastify.listen({ host: '127.0.0.1', port: 0 });
  const client = connect((fastify.server.address() as AddressInfo).port, '127.0.0.1').resume();
  client.write('GET /api/orders HTTP/1.1\r\nHost: shop\r\n\r\n'.repeat(3));
  await until('the arrival of all reads', () => answers.length === 3);
  return { client, answers, reads: admission.reads, traffic: metrics.traffic };
}

it('ends all pipelined requests of a caller who leaves, even a request whose response is ready', async () => {
  const { client, answers, reads, traffic } = await pipelineReads();
  answers[1]();
  client.destroy();
  await until('the end of a read', () => reads.inFlight < 3);
  answers[2]();
  expect([reads.inFlight, traffic.inFlight, traffic.abandoned]).toEqual([0, 0, 3]);
});

it('does not count the answered requests of that connection as abandoned', async () => {
  const { client, answers, reads, traffic } = await pipelineReads();
  answers[1]();
  answers[0]();
  await until('the end of two reads', () => reads.inFlight === 1);
  client.destroy();
  await until('the end of the last read', () => reads.inFlight === 0);
  expect([traffic.inFlight, traffic.abandoned]).toEqual([0, 1]);
});
