import { once } from 'node:events';
import { request } from 'node:http';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { fastify, type FastifyInstance, type FastifyReply } from 'fastify';
import { callerLeft } from './caller-left.js';

let server: FastifyInstance;
beforeEach(() => {
  server = fastify({ forceCloseConnections: true });
});
afterEach(() => server.close());

/** A call with a body, which has reached its handler and has no response yet. */
async function call(): Promise<{ reply: FastifyReply; leave: () => void }> {
  const handled = new Promise<{ reply: FastifyReply }>((resolve) => {
    server.post('/', (_, reply) => resolve({ reply }));
  });
  const url = await server.listen({ host: '127.0.0.1', port: 0 });
  const client = request(url, { method: 'POST', headers: { 'content-type': 'application/json' } });
  client.on('error', () => undefined).end('{}');
  return { ...(await handled), leave: () => client.destroy() };
}

it('signals a caller who disconnects before the response, also to a handler that asks later', async () => {
  const { reply, leave } = await call();
  const signal = callerLeft(reply);
  expect(signal.aborted).toBe(false);
  leave();
  await once(reply.raw, 'close');
  expect([signal.aborted, callerLeft(reply).aborted]).toEqual([true, true]);
});

it('does not signal a caller who gets the response', async () => {
  const { reply } = await call();
  const signal = callerLeft(reply);
  const closed = once(reply.raw, 'close');
  void reply.send({});
  await closed;
  expect(signal.aborted).toBe(false);
});
