import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { isServed } from '#contract/console/latencies.js';
import { reportedAs } from '#contract/errors/outcome.js';
import { branchPrefix } from '#contract/internal-paths.js';
import type { Traffic } from '../traffic/traffic.js';
import { isInstanceFault } from '../traffic/work-tally.js';
import { classifyReply } from './problem-filter.js';
import { isAnswered, type EndEvent } from './streams.js';

/** Counts the requests of the public API by their outcome. */
export function countRequests(
  fastify: FastifyInstance,
  traffic: Traffic,
  endEvent: EndEvent = 'close',
): void {
  fastify.addHook('onRequest', (request, reply, next) => {
    if (request.url.startsWith('/api/')) {
      const end = traffic.beginRequest();
      reply.raw.once(endEvent, () => {
        if (!isAnswered(reply.raw)) {
          traffic.abandoned += 1;
          return end('timeout');
        }
        const result = classifyReply(reply);
        end(reportedAs[result.outcome], isServed(result));
      });
    }
    next();
  });
}

/** Counts an answered request as work, if it belongs to the public API, or executes a branch at stage 9. */
export function countWork({ method, url }: FastifyRequest, reply: FastifyReply, traffic: Traffic): void {
  const isBranch = url.startsWith(branchPrefix);
  if (!isBranch && !url.startsWith('/api/')) return;
  const isOrder =
    (isBranch || (method === 'POST' && url === '/api/orders')) && [200, 201, 409].includes(reply.statusCode);
  const isFault = isInstanceFault(classifyReply(reply));
  traffic.countWork(isFault ? 'failure' : isOrder ? 'order' : 'other', reply.elapsedTime);
}
