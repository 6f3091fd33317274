import type { FastifyInstance } from 'fastify';
import { describeAnswer, describeError } from '#client/front-door-client.js';
import { listProducts } from '#client/products.js';
import { orderCorrelationPrefix } from '#contract/console/order-causes.js';
import { placeOrderSchema, type Attempt, type Invariants } from '#contract/console/shop.js';
import { isWorthRetrying } from '#contract/errors/outcome.js';
import { productSchema, type Product } from '#contract/inventory/products.js';
import type { PlacedOrders } from './placed-orders.js';
import { sessionOf } from '../http/access.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { parse } from '../http/parse.js';
import type { Customers } from './customers.js';
import { OrderFaults, type FaultParts } from './order-faults.js';
import { placeAttempt } from './place-attempt.js';
import type { RunningShop } from './running-shop.js';
import type { SalesTally } from './sales-tally.js';
import { SimulatedVisitors } from './simulated-visitors.js';

/** One product of each kind, one that is scarce, and one that is sold out. */
const shownSkus = ['MUG-BLU-1', 'LAM-COR-2', 'TEA-IVO-1', 'RUC-GRE-3', 'RARE-3', 'SOLD-OUT'];
const traceTtlMs = 60_000;
/** An order does not wait for processes that are paused. */
const traceTimeoutMs = 200;
/** Before a fault, it does: a process that crashes loses the events that it has not reported. */
const faultTraceTimeoutMs = 2_000;
const invariantsWaitMs = 5_000;

export interface ShopParts extends FaultParts {
  readonly customers: Customers;
  readonly placed: PlacedOrders;
  readonly sales: SalesTally;
}

/** Routes with which a visitor shops, and with which an operator adds simulated visitors. */
export function serveShop(app: FastifyInstance, parts: ShopParts): void {
  const { shop, customers, placed, sales } = parts;
  const config = { access: 'visitor' } as const;
  const faults = new OrderFaults(parts);

  app.get('/api/shop/products', { config }, async (request): Promise<Product[]> => {
    // An account takes a second on a busy machine. The first order should not wait for it.
    customers.of(sessionOf(request)).catch(() => undefined);
    const found = await orUnavailable(Promise.all(shownSkus.map((sku) => readProduct(shop, sku))));
    const known = found.flatMap((product) => product ?? []);
    return known.length > 0 ? known : (await orUnavailable(listProducts(shop.frontDoor, 1))).slice(0, 6);
  });

  app.post('/api/shop/orders', { config }, async (request): Promise<Attempt> => {
    const order = parse(placeOrderSchema, request.body);
    const session = sessionOf(request);
    if (order.cause !== undefined && session.role !== 'operator')
      throw new ConsoleProblem('operator-required');
    const customer = await orUnavailable(customers.of(session));
    const correlationId = orderCorrelationPrefix + order.key;
    // Reported at once, the events survive a crash. Only stage 10 has other processes to report to.
    const timeoutMs = order.cause === undefined ? traceTimeoutMs : faultTraceTimeoutMs;
    if (shop.has('coordinator'))
      await shop.control.trace(correlationId, traceTtlMs, { timeoutMs }).catch(() => undefined);
    const paused = order.cause && (await orUnavailable(faults.begin(order.cause, correlationId)));
    placed.begin(order, shop.topology?.stage, paused);
    const permission = session.role === 'operator' ? shop.permissionFor(order.protocol) : {};
    // Fails only without a login, so that no order was sent.
    const attempt = await orUnavailable(placeAttempt(customer, order, correlationId, permission));
    const { orderId = '' } = attempt;
    if (placed.attemptEnded(order.key, attempt))
      sales.countOrder(orderId, async () =>
        (await customers.of(session)).call({
          method: 'GET',
          path: `/api/orders/${orderId}`,
          // A replica that lags must not make the order look lost.
          headers: { 'x-consistency': 'strong' },
        }),
      );
    if (!placed.hasOutcome(order.key) || !(await faults.end(correlationId))) return attempt;
    placed.markFaultIdle(order.key);
    return { ...attempt, isFaultIdle: true };
  });

  const visitors = new SimulatedVisitors(shop.frontDoor, customers, sales);
  app.addHook('onClose', () => visitors.stop());
  app.post('/api/shop/traffic', (_request, reply) => {
    visitors.renew();
    return reply.status(204).send();
  });

  const checkInvariants = shareChecks(() => orUnavailable(shop.control.invariants(invariantsWaitMs)));
  app.get('/api/shop/invariants', { config }, (): Promise<Invariants> => checkInvariants());
}

/**
 * A check reads all books, so it must not run once for each visitor. Visitors who ask during a check share the next
 * check, which includes their latest orders.
 */
function shareChecks<T>(check: () => Promise<T>): () => Promise<T> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  return () => {
    next ??= running.then(() => {
      next = undefined;
      const started = check();
      running = started.catch(() => undefined);
      return started;
    });
    return next;
  };
}

async function readProduct({ frontDoor }: RunningShop, sku: string): Promise<Product | undefined> {
  const answer = await frontDoor.call({ method: 'GET', path: `/api/products/${sku}` });
  if (isWorthRetrying(answer)) throw new ConsoleProblem('shop-unavailable', describeAnswer(answer));
  return productSchema.safeParse(answer.body).data;
}

/** Errors of calls to the shop become `shop-unavailable`, with their reason. */
async function orUnavailable<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof ConsoleProblem) throw error;
    throw new ConsoleProblem('shop-unavailable', describeError(error));
  }
}
