/** Judges the reasons that the shop gives. Each reason needs a moment at which it was true. */
import type { Exchange, History } from '../history.js';
import type { Amount } from './amount.js';
import { existing } from './list-amounts.js';
import type { PricedItem, Report, ToldDeal } from './told-deals.js';
import type { Violation } from './violation.js';

type Amounts = ReadonlyMap<string, Amount>;

export function judgeRefusal(deal: ToldDeal, amounts: Amounts, history: History): Violation[] {
  const { outcome, body, attempts, doubtfulUntilMs } = deal;
  if (outcome?.status !== 'REJECTED' || doubtfulUntilMs !== undefined) return [];
  const exchanges = [attempts[0], outcome.exchange];
  if (outcome.path === undefined) {
    const text = `A valid request was refused with ${outcome.code}, and no deal was stored. The customer gives it up.`;
    return [{ rule: 'false-refusal', text, exchanges }];
  }
  const skus = 'items' in body ? body.items.map(({ sku }) => sku) : [];
  const needs = needsOf(deal, outcome);
  const isShort = ([path, need]: [string, number]): boolean =>
    (amounts.get(path)?.minAvailable(deal, deal.startedAtMs, outcome.exchange.endedAtMs) ?? -Infinity) < need;
  const isTrue =
    outcome.code === 'price-changed'
      ? skus.some((sku) => pricesOf(sku, -Infinity, outcome.exchange.endedAtMs, history)?.size !== 1)
      : needs.length === 0 || needs.some(isShort);
  if (isTrue) return [];
  const openings = needs.flatMap(([path]) => amounts.get(path)?.changes[0].exchanges ?? []);
  const text = `${outcome.code} was not true at any moment between the request and its refusal.`;
  return [{ rule: 'false-refusal', text, exchanges: [...openings, ...exchanges] }];
}

/**
 * Returns amounts with the value that the deal needs of each. The refusal is true if one of the amounts was lower. The
 * list is empty for a reason that a customer cannot check, such as a vote that came too late.
 */
function needsOf({ body, payerId }: ToldDeal, { code, view }: Report): [path: string, need: number][] {
  const items = 'items' in body ? body.items : [];
  // Half of `existing` separates the amounts that exist, whatever is reserved of them, from the amounts that do not.
  const toExist = existing / 2;
  switch (code) {
    case 'unknown-sku':
      return items.map(({ sku }) => [`/api/products/${sku}`, toExist]);
    case 'out-of-stock':
      return items.map(({ sku, quantity }) => [`/api/products/${sku}`, existing + quantity]);
    case 'insufficient-funds':
      return [[`/api/accounts/${payerId}`, existing + Number(view['totalMinor'] ?? view['amountMinor'])]];
    case 'unknown-account':
      return [[`/api/accounts/${payerId}`, toExist]];
    case 'unknown-receiver':
      return 'toAccountId' in body ? [[`/api/accounts/${body.toAccountId}`, toExist]] : [];
    default:
      return [];
  }
}

/** A confirmed order has prices that were valid at some moment between its request and its confirmation. */
export function judgePrices(deal: ToldDeal, history: History): Violation[] {
  const { outcome, startedAtMs, attempts } = deal;
  if (outcome?.status !== 'CONFIRMED' || deal.doubtfulUntilMs !== undefined) return [];
  const wrong = (outcome.view['items'] as PricedItem[] | undefined)?.find(
    ({ sku, priceMinor }) =>
      pricesOf(sku, startedAtMs, outcome.exchange.endedAtMs, history)?.has(priceMinor) === false,
  );
  if (wrong === undefined) return [];
  const text = `${wrong.sku} did not cost ${wrong.priceMinor} at any moment of the order.`;
  return [{ rule: 'wrong-contents', text, exchanges: [attempts[0], outcome.exchange] }];
}

/** Returns the prices that a product can have had in a period. Undefined if the history has not created the product. */
function pricesOf(
  sku: string,
  fromMs: number,
  untilMs: number,
  { exchanges, events }: History,
): Set<number> | undefined {
  const created = exchanges.find(({ path, body }) => path === '/control/products' && body?.['sku'] === sku);
  if (created === undefined) return undefined;
  const prices = new Set([Number(created.body?.['priceMinor'])]);
  const mayLose = events.some(({ kind }) => kind === 'loss');
  for (const event of events) {
    if (event.kind !== 'price' || event.sku !== sku || event.startedAtMs > untilMs) continue;
    if (event.isCertain && !mayLose && event.endedAtMs < fromMs) prices.clear();
    prices.add(event.priceMinor);
  }
  return prices;
}

/** Judges the errors that concern no particular deal. */
export function judgeError(
  exchange: Exchange,
  amounts: Amounts,
  { exchanges, events }: History,
): Violation[] {
  const { status, code, sessionSinceMs, startedAtMs, endedAtMs, accountId, customer } = exchange;
  if (status === 500)
    return [{ rule: 'internal-error', text: 'Status 500 means a bug.', exchanges: [exchange] }];
  if (code === 'session-lost') {
    const isTrue = events.some(
      (event) => event.kind === 'loss' && event.startedAtMs < endedAtMs && event.endedAtMs > sessionSinceMs,
    );
    if (isTrue) return [];
    const source = exchanges.findLast(
      (one) => one.customer === customer && one.gotToken && one.endedAtMs < startedAtMs,
    );
    const text = 'No failover can have lost a write during this session.';
    return [{ rule: 'false-refusal', text, exchanges: [source ?? exchange, exchange] }];
  }
  if (code !== 'wrong-credentials') return [];
  const id = accountId ?? exchanges.findLast((one) => one.customer === customer)?.accountId;
  const opening = amounts.get(`/api/accounts/${id}`)?.changes[0];
  if (opening === undefined || opening.settledAtMs > startedAtMs) return [];
  const text = 'The account exists, and the password is right.';
  return [{ rule: 'false-refusal', text, exchanges: [...opening.exchanges, exchange] }];
}
