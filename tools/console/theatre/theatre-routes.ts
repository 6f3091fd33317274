import type { FastifyInstance } from 'fastify';
import type { PlacedOrder, RecordedOrder } from '#contract/console/theatre.js';
import type { FailingBranch } from '#contract/control/failing-branches.js';
import { gidSchema } from '#contract/gid.js';
import { tellEffects, type ToldEffects } from '#protocols/trace/effect-words.js';
import { effectsOf } from '#protocols/trace/effects.js';
import { parse } from '../http/parse.js';
import type { OrderEvents } from './order-events.js';
import { withPauses } from './with-pauses.js';
import type { PlacedOrders } from '../shop/placed-orders.js';

/** Routes of the space-time diagrams. */
export function serveTheatre(app: FastifyInstance, events: OrderEvents, placed: PlacedOrders): void {
  const config = { access: 'visitor' } as const;

  app.get('/api/orders', { config }, (): PlacedOrder[] => placed.latest());

  app.get<{ Params: { gid: string } }>(
    '/api/orders/:gid/events',
    { config },
    async (request): Promise<RecordedOrder> => {
      const gid = parse(gidSchema, request.params.gid);
      const order = await events.read(gid);
      const found = placed.find(gid);
      if (found === undefined) return order;
      return {
        ...order,
        events: withPauses(order.events, found.paused ?? [], Date.now() * 1_000),
        placed: found,
      };
    },
  );

  app.get<{ Params: { gid: string } }>(
    '/api/orders/:gid/effects',
    { config },
    async (request): Promise<ToldEffects> => {
      const gid = parse(gidSchema, request.params.gid);
      const record = await events.readRecord(gid);
      // Without events, only the Shop screen asks, which places nothing but orders.
      const isOrder = placed.find(gid) !== undefined || record.events.length === 0;
      return tellEffects(effectsOf(record, isOrder || undefined));
    },
  );

  // Only for operators: the error of a handler can contain its SQL, and data of customers.
  app.get<{ Params: { gid: string } }>('/api/orders/:gid/errors', (request): Promise<FailingBranch[]> =>
    events.readErrors(parse(gidSchema, request.params.gid)),
  );
}
