import type { FastifyReply, FastifyRequest } from 'fastify';
import { observerCorrelationId } from '#contract/console/pulse.js';
import { internalPrefix } from '#contract/internal-paths.js';
import type { Span } from '../logging/span.js';
import { tracer } from '../spans/tracer.js';
import { outcomeOfStatus } from '../traffic/traffic.js';
import { codeOfReply } from './problem-filter.js';

/** Routes that probes, monitors and the front door ask all the time. */
const polledRoutes = new Set(['/healthz', '/readyz', '/metrics', '/pulse', '/control/members']);

/** Starts the span of an HTTP request, which ends with the response. Undefined if the request is not traced. */
export function startRequestSpan(
  request: FastifyRequest,
  reply: FastifyReply,
  correlationId: string,
): Span | undefined {
  if (tracer === undefined || correlationId === observerCorrelationId) return undefined;
  const { method, headers } = request;
  const route = request.routeOptions.url ?? 'unmatched';
  const from = {
    traceparent: headers['traceparent']?.toString(),
    tracestate: headers['tracestate']?.toString(),
  };
  if (from.traceparent === undefined && (polledRoutes.has(route) || route.startsWith(internalPrefix)))
    return undefined;
  const attributes = { 'http.method': method, 'http.request.method': method, 'http.route': route };
  const span = tracer.start({ name: `${method} ${route}`, kind: 'server', attributes }, correlationId, from);
  reply.raw.once('close', () => {
    const { statusCode, writableFinished } = reply.raw;
    // The caller has left if the response is not finished.
    if (!writableFinished) return span.end('timeout');
    span.end(outcomeOfStatus(statusCode, codeOfReply.get(reply)), {
      'http.status': `${statusCode}`,
      'http.response.status_code': statusCode,
    });
  });
  return span;
}
