import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import Fastify from 'fastify';
import { followStreams } from './streams.js';

it('ends an event stream that begins while the server closes', async () => {
  const { Response, endAll } = followStreams();
  const fastify = Fastify({ forceCloseConnections: 'idle', http: { ServerResponse: Response } });
  fastify.addHook('preClose', endAll);
  const closing = new Promise<void>((resolve) => fastify.addHook('preClose', async () => resolve()));
  let closed: Promise<unknown> | undefined;
  fastify.get('/', async (_request, reply) => {
    closed = fastify.close();
    await closing;
    reply.hijack().raw.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: last\n\n');
  });
  const url = await fastify.listen({ host: '127.0.0.1', port: 0 });
  const [stream] = await once(get(url, { agent: false, signal: AbortSignal.timeout(30_000) }), 'response');
  expect(await text(stream)).toBe('data: last\n\n');
  await closed;
});
