import { z } from 'zod';
import { accountSchema } from '#contract/account/schemas.js';
import type { CustomerCase } from '#contract/console/customer-case.js';
import { productSchema } from '#contract/inventory/products.js';
import { orderSchema, type Order } from '#contract/order/schemas.js';
import { describeFailure } from '#load/request-outcome.js';
import { formatFigure } from '#rendering/figure-text.js';
import { formatMoney } from '#rendering/money.js';
import { namesOrder } from '#rendering/names-order.js';
import type { Text, Words } from '../phrases.js';
import { describeItems } from '../trial/request-content.js';
import type { Scene } from '../trial/scene.js';
import type { Exchange, Testimony } from '../trial/verdict/visit.js';
import { describeRecord, listBrokenBy } from './case-books.js';
import { tellCause } from './case-cause.js';
import { readEvents, traceOrder } from './case-diagram.js';
import { gatherFacts, readPromotions, serversOf, spanOf } from './case-facts.js';
import { tell } from './case-phrases.js';
import { tellDamage } from './damage-cause.js';
import { describeAnswer, type Attempt } from './purchase.js';
import { inOrderOfTime, tellAttempt, tellStep } from './story.js';

/** The story's requests before the contradiction, besides the order's requests. */
const maxLastRequests = 4;

/** The problem of a rejection contains the order. */
const rejectionSchema = z.object({ order: orderSchema }).transform(({ order }) => order);

const orderOf = ({ reply: { body } }: Exchange): Order | undefined =>
  orderSchema.or(rejectionSchema).safeParse(body).data;

/** Quotes only known fields, because other bodies may contain a token. */
function describeBody(exchange: Exchange): Text | undefined {
  const { body } = exchange.reply;
  const [order, account, product] = [
    orderOf(exchange),
    accountSchema.safeParse(body).data,
    productSchema.safeParse(body).data,
  ];
  if (order !== undefined) {
    const { id, status, items, totalMinor } = order;
    const total = totalMinor === null ? '' : tell.withTotal(formatMoney(totalMinor));
    return tell.showsOrder(id, describeItems(items), status, total);
  }
  if (account !== undefined) return tell.showsBalance(formatMoney(account.balanceMinor));
  return product && tell.showsProduct(formatMoney(product.priceMinor), product.available);
}

function toAttempt(exchange: Exchange): Attempt & { readonly text: Words } {
  const { line, key, dueMs, doneMs, reply } = exchange;
  const { status, servedBy } = reply;
  const answer = describeAnswer(describeFailure(reply), doneMs - dueMs, { servedBy });
  const shown = describeBody(exchange);
  return {
    request: 'order',
    text: tell.shopperRequest(line),
    answer: shown === undefined ? answer : tell.shows(answer, shown),
    key,
    outcome: status === 201 ? 'success' : orderOf(exchange)?.status === 'REJECTED' ? 'failure' : 'timeout',
    status,
    sentAtMs: dueMs,
    endedAtMs: doneMs,
    orderId: orderOf(exchange)?.id,
    servedBy,
  };
}

/** Returns the key of the order that a contradiction is about. It need not be the latest order, as with a stale cache. */
function findKey({ difference, exchanges }: Testimony): string | undefined {
  const last = exchanges.at(-1);
  const mentions = (name: string): boolean => `${difference.text} ${last?.line}`.includes(name);
  const findLast = (fits: (order: Order) => boolean): string | undefined =>
    exchanges.findLast((one) => {
      const order = orderOf(one);
      return one.key !== undefined && order !== undefined && fits(order);
    })?.key;
  return (
    findLast(({ id }) => id === difference.orderId || mentions(id)) ??
    (last?.reply.route === 'POST /api/orders' ? last.key : undefined) ??
    findLast(({ status, items }) => status === 'CONFIRMED' && items.some(({ sku }) => mentions(sku)))
  );
}

/** Tells the requests that have led a test shopper to a contradiction: the order in question, and the last requests. */
export async function tellTestimony(
  scene: Scene,
  testimony: Testimony,
): Promise<Omit<CustomerCase, 'variant' | 'round'>> {
  const { difference, exchanges } = testimony;
  const orderKey = findKey(testimony);
  const ofOrder = exchanges.filter(({ key }) => key !== undefined && key === orderKey);
  const attempts = exchanges
    .filter((one, index) => ofOrder.includes(one) || index >= exchanges.length - maxLastRequests)
    .map(toAttempt);
  const calls = ofOrder.map(toAttempt);
  const id = calls.at(-1)?.orderId;
  const events = id === undefined ? [] : await readEvents(scene, id);
  const passage = { events, servers: serversOf(attempts), isOrder: id !== undefined, hasSuffered: true };
  const facts = await gatherFacts(scene, { ...spanOf(scene, attempts, events), ...passage });
  const { marks } = facts;
  const broken = scene.violated.filter((invariant) => id !== undefined && namesOrder(invariant, id));
  const order = ofOrder.map(orderOf).findLast((one) => one !== undefined);
  const { servedBy, cacheAgeMs } = exchanges.at(-1)?.reply ?? {};
  const answerer = [
    ...(servedBy ? [tell.contradicted(facts.withVersion(servedBy))] : []),
    ...(cacheAgeMs === undefined ? [] : [tell.fromCache(tell.cached(formatFigure(cacheAgeMs, 'ms')))]),
  ];
  // If the stored data is wrong, the instance that has shown it is innocent.
  const causes = broken.length > 0 ? tellDamage(facts, order, broken, await readPromotions(scene)) : answerer;
  return {
    kind: 'wrong-answer',
    title: tell.wrongAnswer,
    cause: tellCause(causes),
    story: inOrderOfTime([...marks.map(tellStep), ...attempts.map(tellAttempt)]),
    books: [
      tell.difference(difference.text),
      ...listBrokenBy(scene, id === undefined ? [] : [id]),
      ...describeRecord(id ?? '', events),
    ],
    orders: id === undefined ? [] : [await traceOrder(scene, id, calls, marks)],
  };
}
