import type { FastifyInstance, FastifyReply } from 'fastify';
import { isServed } from '#contract/console/latencies.js';
import type { Metrics } from '../metrics/metrics.js';
import { classifyReply } from './problem-filter.js';
import { isAnswered, type EndEvent } from './streams.js';

/** Replies whose status hides a failure: a transaction has missed its deadline, or a fault has aborted it. */
export const failedReplies = new WeakSet<FastifyReply>();

/** A connection that closes earlier was cancelled by the customer. The timeouts of nginx are longer. */
const minTimeoutMs = 1_000;

/** Counts each request of a customer as served or failed, for the alert `ShopRequestsFail`. */
export function countCustomerResults(
  fastify: FastifyInstance,
  { customerRequests }: Metrics,
  endEvent: EndEvent = 'close',
): void {
  // Prometheus sees no increase in the first value of a series, and would miss the first failures.
  for (const result of ['served', 'failed']) customerRequests.inc({ result }, 0);
  fastify.addHook('onRequest', ({ url }, reply, next) => {
    if (!url.startsWith('/api/')) return next();
    const beganAtMs = performance.now();
    reply.raw.once(endEvent, () => {
      const hasAnswer = isAnswered(reply.raw);
      if (hasAnswer || performance.now() - beganAtMs >= minTimeoutMs)
        customerRequests.inc({ result: hasAnswer && !isFailure(reply) ? 'served' : 'failed' });
    });
    next();
  });
}

function isFailure(reply: FastifyReply): boolean {
  return !isServed(classifyReply(reply)) || failedReplies.has(reply);
}
