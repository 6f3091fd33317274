import type { FastifyReply, FastifyRequest } from 'fastify';
import { isServed } from '#contract/console/latencies.js';
import { reportedAs } from '#contract/errors/outcome.js';
import type { Metrics } from '../metrics/metrics.js';
import type { Traffic } from '../traffic/traffic.js';
import { isInstanceFault, workTally } from '../traffic/work-tally.js';
import { isWorkForCustomers } from './disturb-request.js';
import { classifyReply, codeOfReply, shedReplies } from './problem-filter.js';
import { isAnswered } from './streams.js';

/** Counts an answered request for Prometheus, for the ejection of instances, and for the comparison of versions. */
export function countAnswer(
  request: FastifyRequest,
  reply: FastifyReply,
  metrics: Metrics,
  tookMs: number,
): void {
  const { method, routeOptions } = request;
  const labels = { method, route: routeOptions.url ?? 'unmatched', status: String(reply.statusCode) };
  metrics.httpServer.observe(labels, tookMs / 1_000);
  if (isWorkForCustomers(request)) workTally.countStatus(reply.statusCode, codeOfReply.get(reply));
  if (!shedReplies.has(reply)) countWork(request, reply, metrics.traffic, tookMs);
}

/** Counts an ended request of the public API by its outcome. @param end as returned by `traffic.beginRequest` */
export function countOutcome(
  reply: FastifyReply,
  traffic: Traffic,
  end: ReturnType<Traffic['beginRequest']>,
): void {
  if (!isAnswered(reply.raw)) {
    traffic.abandoned += 1;
    return end('timeout');
  }
  const result = classifyReply(reply);
  end(reportedAs[result.outcome], isServed(result));
}

/** Counts an answered request as work, if it belongs to the public API, or counts as an order. */
function countWork(
  { routeOptions, url }: FastifyRequest,
  reply: FastifyReply,
  traffic: Traffic,
  tookMs: number,
): void {
  const { countsAsOrder = false } = routeOptions.config;
  if (!countsAsOrder && !url.startsWith('/api/')) return;
  const isOrder = countsAsOrder && [200, 201, 409].includes(reply.statusCode);
  const isFault = isInstanceFault(classifyReply(reply));
  traffic.countWork(isFault ? 'failure' : isOrder ? 'order' : 'other', tookMs);
}
