import Fastify, { type FastifyInstance } from 'fastify';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { admitRequest } from '#service-kit/http/admission-hooks.js';
import { followEnd } from '#service-kit/http/streams.js';
import { Admission, tickMs } from '#service-kit/overload/admission.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newMetricsForTest } from './postgres-for-test.js';

const deadlineMs = 10_000;

/** Admission of requests by a process, over real connections, including callers that disconnect. */
describe('admission of requests', () => {
  let fastify: FastifyInstance;
  let admission: Admission;
  let ticks: NodeJS.Timeout;
  let url: string;
  let bodies: number;
  let release: () => void;

  beforeEach(async () => {
    const metrics = newMetricsForTest();
    const released = new Promise<void>((resolve) => (release = resolve));
    const config = { enabled: true, ordersInFlight: 1, readsInFlight: 2 };
    admission = new Admission({ config, orderDeadlineMs: 2_000, settings: { sheds: true }, metrics });
    ticks = setInterval(() => admission.tick(0), tickMs);
    fastify = Fastify({ forceCloseConnections: true });
    fastify.addHook('onRequest', (request, reply, next) => {
      followEnd(reply.raw);
      admitRequest(request, reply, { admission, metrics }, next);
    });
    bodies = 0;
    fastify.addHook('preValidation', (_request, _reply, next) => {
      bodies += 1;
      next();
    });
    fastify.post('/api/orders', { config: { priority: 'order' } }, ({ ticket }) =>
      admission.order(ticket, () => released.then(() => ({ placed: true }))),
    );
    fastify.get('/api/orders', () => released.then(() => ({ items: [] })));
    fastify.get('/api/products/:sku', { config: { mayBeStale: true } }, ({ ticket }) => ({
      lateness: ticket.lateness,
    }));
    fastify.get('/healthz', () => ({ status: 'ok' }));
    url = await fastify.listen({ host: '127.0.0.1', port: 0 });
  });

  afterEach(async () => {
    release();
    clearInterval(ticks);
    await fastify.close();
  });

  const post = (): Promise<Response> =>
    fetch(`${url}/api/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ items: [] }),
    });
  const until = (what: string, holds: () => boolean): Promise<unknown> =>
    waitUntil(what, deadlineMs, () => holds() || undefined);

  it('rejects an order that finds no place in time, before it reads the body', async () => {
    const first = post();
    await until('an order is in flight', () => admission.orders.inFlight === 1);
    const second = await post();
    expect([second.status, second.headers.get('retry-after')]).toEqual([503, '1']);
    expect(second.headers.get('content-type')).toMatch(/^application\/problem\+json/);
    expect(await second.json()).toMatchObject({ code: 'overloaded', status: 503 });
    expect(bodies).toBe(1);
    release();
    expect((await first).status).toBe(200);
    expect((await post()).status).toBe(200);
  });

  it('counts an order until it has ended, even if its caller has disconnected', async () => {
    const gone = new AbortController();
    const first = fetch(`${url}/api/orders`, { method: 'POST', signal: gone.signal });
    await until('an order is in flight', () => admission.orders.inFlight === 1);
    gone.abort();
    await expect(first).rejects.toThrow();
    expect((await post()).status).toBe(503);
    release();
    await until('it has ended', () => admission.orders.inFlight === 0);
  });

  it('rejects a read that finds no place in time unless a stale response is possible, and never a health check', async () => {
    const reads = [fetch(`${url}/api/orders`), fetch(`${url}/api/orders`)];
    await until('two reads are in flight', () => admission.reads.inFlight === 2);
    expect((await fetch(`${url}/api/orders`)).status).toBe(503);
    const product = await fetch(`${url}/api/products/MUG`);
    expect([product.status, await product.json()]).toEqual([200, { lateness: 'overdue' }]);
    expect((await fetch(`${url}/healthz`)).status).toBe(200);
    release();
    for (const read of reads) expect((await read).status).toBe(200);
    await until('none is in flight', () => admission.reads.inFlight === 0);
  });

  it('stops counting a read whose caller has disconnected', async () => {
    const gone = new AbortController();
    const read = fetch(`${url}/api/orders`, { signal: gone.signal });
    await until('a read is in flight', () => admission.reads.inFlight === 1);
    gone.abort();
    await expect(read).rejects.toThrow();
    await until('none is in flight', () => admission.reads.inFlight === 0);
  });
});
