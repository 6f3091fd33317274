import type { FastifyReply, FastifyRequest } from 'fastify';
import { defaultPageSize } from '#contract/openapi/paging.js';
import type { Admission, RequestKind } from '../overload/admission.js';
import type { Ticket } from '../overload/request-queue.js';
import type { Metrics } from '../metrics/metrics.js';
import { sendProblem } from './problem-filter.js';
import { endEvent } from './streams.js';

declare module 'fastify' {
  interface FastifyRequest {
    /** Only a request with a priority has a ticket. */
    ticket: Ticket;
  }
}

/** Calls `start` when it is the request's turn, or else rejects the request before its body is parsed. */
export function admitRequest(
  request: FastifyRequest,
  reply: FastifyReply,
  { admission, metrics }: { readonly admission: Admission; readonly metrics: Metrics },
  start: () => void,
): void {
  const { url: route = '', config } = request.routeOptions;
  const { priority: kind = defaultPriority(request.method, route), mayBeStale = false } = config;
  if (kind === undefined) return start();
  const reject = (): void => {
    const problem = admission.refusal(kind);
    metrics.problems.inc({ code: problem.code });
    sendProblem(reply, problem);
  };
  const isLarge = Number((request.query as { pageSize?: string }).pageSize) > defaultPageSize;
  request.ticket = admission.enter(kind, { mayBeStale, isLarge, start, reject });
  reply.raw.once(endEvent, () => admission.release(kind, request.ticket));
}

function defaultPriority(method: string, route: string): RequestKind | undefined {
  return (method === 'GET' || method === 'HEAD') && route.startsWith('/api/') ? 'read' : undefined;
}
