import type { FastifyReply, FastifyRequest } from 'fastify';
import { defaultPageSize } from '#contract/openapi/paging.js';
import type { Admission, RequestKind } from '../overload/admission.js';
import type { Ticket } from '../overload/request-queue.js';
import type { Metrics } from '../metrics/metrics.js';
import { sendProblem } from './problem-filter.js';
import { endEvent } from './streams.js';

declare module 'fastify' {
  interface FastifyRequest {
    /** Only an order, a transfer or a read of the API has a ticket. */
    ticket: Ticket;
  }
}

/** Route that may serve stale data. Its handler rejects an overdue request if there is none. */
const degradable = '/api/products/:sku';

/** Calls `start` when it is the request's turn, or else rejects the request before its body is parsed. */
export function admitRequest(
  request: FastifyRequest,
  reply: FastifyReply,
  { admission, metrics }: { readonly admission: Admission; readonly metrics: Metrics },
  start: () => void,
): void {
  const { url: route = '' } = request.routeOptions;
  const kind = kindOf(request.method, route);
  if (kind === undefined) return start();
  const reject = (): void => {
    const problem = admission.refusal(kind);
    metrics.problems.inc({ code: problem.code });
    sendProblem(reply, problem);
  };
  const isLarge = Number((request.query as { pageSize?: string }).pageSize) > defaultPageSize;
  request.ticket = admission.enter(kind, { mayBeStale: route === degradable, isLarge, start, reject });
  reply.raw.once(endEvent, () => admission.release(kind, request.ticket));
}

function kindOf(method: string, route: string): RequestKind | undefined {
  if (method === 'POST' && (route === '/api/orders' || route === '/api/transfers')) return 'order';
  return (method === 'GET' || method === 'HEAD') && route.startsWith('/api/') ? 'read' : undefined;
}
