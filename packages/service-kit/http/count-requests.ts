import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { branchPrefix } from '#contract/internal-paths.js';
import { outcomeOfStatus, type Traffic } from '../traffic/traffic.js';

/** Counts the requests of the public API by their outcome. */
export function countRequests(fastify: FastifyInstance, traffic: Traffic): void {
  fastify.addHook('onRequest', (request, reply, next) => {
    if (request.url.startsWith('/api/')) {
      const end = traffic.beginRequest();
      // The caller has left if the response is not finished.
      reply.raw.once('close', () =>
        reply.raw.writableFinished
          ? end(outcomeOfStatus(reply.statusCode), reply.statusCode < 500)
          : end('timeout'),
      );
    }
    next();
  });
}

/** Counts an answered request as work, if it belongs to the public API, or executes a branch at stage 9. */
export function countWork(
  { method, url }: FastifyRequest,
  { statusCode, elapsedTime }: FastifyReply,
  traffic: Traffic,
): void {
  const isBranch = url.startsWith(branchPrefix);
  if (!isBranch && !url.startsWith('/api/')) return;
  const isOrder =
    (isBranch || (method === 'POST' && url === '/api/orders')) && [200, 201, 409].includes(statusCode);
  traffic.countWork(statusCode >= 500 ? 'failure' : isOrder ? 'order' : 'other', elapsedTime);
}
