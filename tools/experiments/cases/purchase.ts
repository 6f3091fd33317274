import type { CustomerSession, NewOrder } from '#client/customer-session.js';
import type { LoadResult } from '#load/load-result.js';
import { describeFailure } from '#load/request-outcome.js';
import { hedgeReason } from '#load/retry-policy.js';
import { keyOfAttempt } from '#load/wire/request-writer.js';
import type { CustomerCall } from '#protocols/trace/customer.js';
import { formatFigure } from '#rendering/figure-text.js';
import type { Request, StaleRead } from '../figures/observation.js';
import type { Text, Words } from '../phrases.js';
import { newContentReader } from '../trial/request-content.js';
import type { Scene } from '../trial/scene.js';
import { tell } from './case-phrases.js';

/** One call of a customer. Its times count from the start of the measurement. */
export interface Attempt extends CustomerCall {
  /** Undefined for the first attempt, whose text names what the customer asks for. */
  readonly text: Words | undefined;
  readonly answer: Words;
  readonly key: string | undefined;
  readonly orderId: string | undefined;
}

/** All that a customer did to get one thing: an order, or a page. */
export interface Purchase {
  /** Undefined for a page, and if the account no longer exists. */
  readonly customer: CustomerSession | undefined;
  /** Method and path. */
  readonly line: string;
  readonly asked: NewOrder | undefined;
  readonly attempts: readonly Attempt[];
}

const losses: Readonly<Record<string, Words>> = {
  timeout: tell.timeout,
  lost: tell.connectionLost,
  connect: tell.unconnected,
  'not-sent': tell.unconnected,
  unreadable: tell.unreadable,
};

/** @param ending as `describeFailure` writes it */
export function describeAnswer(
  ending: string,
  tookMs: number,
  { orderId, servedBy }: Partial<Pick<Attempt, 'orderId' | 'servedBy'>>,
): Words {
  const ofOrder = orderId && (ending === '201' ? tell.confirmed : tell.pending)(orderId);
  return tell.answer(
    ofOrder || (losses[ending] ?? ending),
    formatFigure(tookMs, 'ms'),
    servedBy ? tell.from(servedBy) : '',
  );
}

export function keyPrefixOf({ origins = [] }: LoadResult, { dueMs }: Request): string {
  const startMs = origins[0]?.beginsAtEpochMs ?? 0;
  return origins.findLast(({ beginsAtEpochMs }) => beginsAtEpochMs - startMs <= dueMs)?.keyPrefix ?? '';
}

export function customerOf(
  { formerCustomers, customers }: Scene,
  { client }: Request,
): CustomerSession | undefined {
  const owner = formerCustomers[client % formerCustomers.length]?.customer.owner;
  return customers.find(({ customer }) => customer.owner === owner);
}

export function purchaseOfRequest(scene: Scene, request: Request): Purchase {
  const { load } = scene.seen;
  const { line, asked } = newContentReader(load.plan)(request);
  const { number, dueMs, doneMs, earlier = [] } = request;
  const attempts = [...earlier, undefined].map((failed, index): Attempt => {
    const previous = earlier[index - 1];
    const sentAtMs = previous?.retriedAtMs ?? dueMs;
    const endedAtMs =
      failed === undefined ? doneMs : sentAtMs + (failed.tookMs ?? failed.retriedAtMs - sentAtMs);
    const { orderId, servedBy } = failed ?? request;
    const ending = failed?.reason ?? describeFailure(request);
    return {
      request: index === 0 ? 'order' : 'retry',
      text: previous && (previous.reason === hedgeReason ? tell.hedge : tell.retry(index + 1)),
      answer:
        ending === hedgeReason
          ? tell.unanswered
          : describeAnswer(ending, Math.max(0, endedAtMs - sentAtMs), { orderId, servedBy }),
      key: asked && keyOfAttempt(keyPrefixOf(load, request), number, index + 1, load.plan.retry),
      outcome: failed === undefined ? request.outcome : failed.isUnknown ? 'timeout' : 'failure',
      status: Number.parseInt(ending, 10) || undefined,
      sentAtMs,
      endedAtMs,
      orderId,
      servedBy,
    };
  });
  return { customer: asked && customerOf(scene, request), line, asked, attempts };
}

export function purchaseOfStaleRead(read: StaleRead): Purchase {
  const { customer, sku, placed, orderedAtMs, readAtMs, answeredAtMs, consistency, answer } = read;
  const { id: orderId, servedBy } = placed;
  const ordering: Attempt = {
    request: 'order',
    text: undefined,
    answer: describeAnswer('201', readAtMs - orderedAtMs, { orderId, servedBy }),
    key: placed.idempotencyKey,
    outcome: 'success',
    status: 201,
    sentAtMs: orderedAtMs,
    endedAtMs: readAtMs,
    orderId,
    servedBy,
  };
  const isPending = answer.status === 200;
  const missed = describeAnswer(
    isPending ? '200 PENDING' : describeFailure(answer),
    answeredAtMs - readAtMs,
    { servedBy: answer.servedBy },
  );
  const source = describeSource(answer.headers);
  const reading: Attempt = {
    request: 'look-up',
    text: tell.read(consistency === undefined ? '' : tell.atLevel(consistency)),
    answer: source === undefined ? missed : tell.readFrom(missed, source),
    key: undefined,
    outcome: isPending ? 'timeout' : 'failure',
    status: answer.status,
    sentAtMs: readAtMs,
    endedAtMs: answeredAtMs,
    orderId: undefined,
    servedBy: answer.servedBy,
  };
  return {
    customer,
    line: 'POST /api/orders',
    asked: { items: [{ sku, quantity: 1 }] },
    attempts: [ordering, reading],
  };
}

export function describeSource(headers: StaleRead['answer']['headers']): Text | undefined {
  const ageMs = headers?.get('x-cache-age-ms');
  if (headers?.get('x-read-from') === 'cache' && ageMs) return tell.cached(formatFigure(Number(ageMs), 'ms'));
  const [server, lagMs] = [headers?.get('x-read-from'), Number(headers?.get('x-replica-lag-ms'))];
  return server && lagMs > 0 ? tell.lagging(server, formatFigure(lagMs, 'ms')) : (server ?? undefined);
}
