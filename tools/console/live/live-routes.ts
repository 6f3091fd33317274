import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { LiveHub } from './live-hub.js';

const keepAliveMs = 10_000;
/** A page that does not read its events loses its stream, and connects again. The first events alone can be large. */
const maxBufferedBytes = 1_000_000;

const headers = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-store',
  // nginx would collect several events before it sends them.
  'X-Accel-Buffering': 'no',
};

export function serveLive(app: FastifyInstance, hub: LiveHub, onViewer: () => void): void {
  app.get('/api/live', { config: { access: 'visitor' } }, (request, reply) => {
    streamEvents(request, reply, (send) => hub.subscribe(send));
    onViewer();
  });
}

/** Responds with server-sent events. @param subscribe returns the function that ends its subscription */
export function streamEvents(
  request: FastifyRequest,
  reply: FastifyReply,
  subscribe: (send: (event: object) => void) => () => void,
): void {
  reply.hijack();
  const { raw } = reply;
  raw.writeHead(200, headers);
  const unsubscribe = subscribe((event) => void raw.write(`data: ${JSON.stringify(event)}\n\n`));
  const keepAlive = setInterval(() => {
    if (raw.writableLength > maxBufferedBytes) raw.destroy();
    else raw.write(':\n\n');
  }, keepAliveMs);
  request.raw.once('close', () => {
    clearInterval(keepAlive);
    unsubscribe();
  });
}
