import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Admission } from '../overload/admission.js';
import type { Metrics } from '../metrics/metrics.js';
import { sendProblem } from './problem-filter.js';
import type { EndEvent } from './streams.js';

/** Route that may serve stale data. Its handler rejects the request if there is none. */
const degradable = '/api/products/:sku';

/** Rejects requests during an overload, before their bodies are read. */
export function admitRequests(
  fastify: FastifyInstance,
  admission: Admission,
  metrics: Metrics,
  endEvent: EndEvent = 'close',
): void {
  const refuse = (kind: 'order' | 'read', reply: FastifyReply): void => {
    const problem = admission.refusal(kind);
    metrics.problems.inc({ code: problem.code });
    sendProblem(reply, problem);
  };
  fastify.addHook('onRequest', (request, reply, next) => {
    const kind = kindOf(request);
    // The handler counts orders, since an order may outlive its connection.
    if (kind === 'order' && admission.orders.isFull) return refuse(kind, reply);
    if (kind !== 'read') return next();
    if (admission.reads.isFull && request.routeOptions.url !== degradable) return refuse(kind, reply);
    reply.raw.once(endEvent, admission.enterRead());
    next();
  });
}

function kindOf({ method, routeOptions }: FastifyRequest): 'order' | 'read' | undefined {
  const { url = '' } = routeOptions;
  if (method === 'POST' && (url === '/api/orders' || url === '/api/transfers')) return 'order';
  return method === 'GET' && url.startsWith('/api/') ? 'read' : undefined;
}
