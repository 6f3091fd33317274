/** Collects what the history says about each order and transfer ("deal"), and judges these statements against each other. */
import { endsDeal, type OrderBody, type TransferBody } from '../deal.js';
import type { Exchange, History, Json } from '../history.js';
import type { Violation } from './violation.js';

/** The state of a deal according to one response. */
export interface Report {
  readonly exchange: Exchange;
  /** Undefined if the shop has refused the request without storing a deal. */
  readonly path: string | undefined;
  readonly status: 'ABSENT' | 'PENDING' | 'CONFIRMED' | 'REJECTED';
  readonly code: string | undefined;
  /** The order or transfer, as the response shows it. */
  readonly view: Json;
}

/** All requests with one idempotency key, and all reads of the deal that the key has created. */
export interface ToldDeal {
  readonly payerId: string;
  readonly body: OrderBody | TransferBody;
  readonly attempts: readonly Exchange[];
  readonly reports: readonly Report[];
  /** The start of the first attempt that did not promise to have no effect. Infinity if all attempts promised it. */
  readonly startedAtMs: number;
  /**
   * Defined if a loss or a repair concerns the deal. Until this time, the manual allows its status to change, and a part
   * of its effects to be missing.
   */
  readonly doubtfulUntilMs: number | undefined;
  /** The first report of a final status that must never change. Undefined if there is no such report. */
  readonly outcome: Report | undefined;
  /** The protocol that the shop has used. Undefined if no response names it. */
  readonly protocol: string | undefined;
}

/** The codes that promise that their request has written nothing (docs/reference/errors.md). */
const noEffectCodes = [
  'no-primary',
  'no-synchronous-replica',
  'overloaded',
  'injected-failure',
  'too-many-orders',
];
/** A full coordinator rejects a deal with this code, and releases the key for another deal. */
const releasesKey = 'too-many-orders';

export function isFinal({ status, code }: Report): boolean {
  return (status === 'CONFIRMED' || status === 'REJECTED') && code !== releasesKey;
}

export function listDeals(history: History): ToldDeal[] {
  const attemptsByKey = new Map<string, Exchange[]>();
  const readsByPath = new Map<string, Exchange[]>();
  for (const exchange of history.exchanges) {
    const { key, accountId, method, path } = exchange;
    if (key !== undefined) append(attemptsByKey, `${accountId} ${key}`, exchange);
    else if (method === 'GET') append(readsByPath, path, exchange);
  }
  return Array.from(attemptsByKey.values(), (attempts) => {
    const paths = new Set(attempts.flatMap(({ location }) => location ?? []));
    const reports = [
      ...attempts.flatMap(reportOfAttempt),
      ...[...paths].flatMap((path) => readsByPath.get(path) ?? []).flatMap(reportOfRead),
    ].sort((one, other) => one.exchange.endedAtMs - other.exchange.endedAtMs);
    const effective = attempts.filter(({ code }) => !noEffectCodes.includes(code ?? ''));
    const startedAtMs = Math.min(...effective.map((attempt) => attempt.startedAtMs));
    return {
      payerId: attempts[0].accountId ?? '',
      body: attempts[0].body as unknown as ToldDeal['body'],
      attempts,
      reports,
      startedAtMs,
      ...findOutcome(reports, startedAtMs, history),
      protocol: reports.map(({ view }) => view['protocol'] as string | undefined).findLast(Boolean),
    };
  });
}

function reportOfAttempt(exchange: Exchange): Report[] {
  const { status, code, location: path, answer } = exchange;
  if (status !== 202 && !endsDeal(exchange)) return [];
  const view = (answer['order'] ?? answer['transfer'] ?? answer) as Json;
  const told = status === 201 ? 'CONFIRMED' : status === 202 ? 'PENDING' : 'REJECTED';
  return [{ exchange, path, status: told, code, view }];
}

function reportOfRead(exchange: Exchange): Report[] {
  const { status, code, path, answer: view } = exchange;
  if (status === 404) return [{ exchange, path, status: 'ABSENT', code, view }];
  return status === 200 ? [{ exchange, path, status: view['status'] as Report['status'], code, view }] : [];
}

function findOutcome(
  reports: readonly Report[],
  startedAtMs: number,
  { events }: History,
): Pick<ToldDeal, 'outcome' | 'doubtfulUntilMs'> {
  let doubtfulUntilMs: number | undefined;
  let outcome = reports.find(isFinal);
  for (const event of events.toSorted((one, other) => one.endedAtMs - other.endedAtMs)) {
    const wasOpen =
      startedAtMs < event.endedAtMs && (outcome?.exchange.endedAtMs ?? Infinity) > event.startedAtMs;
    const isRepaired = event.kind === 'repair' && reports.some(({ path }) => path?.endsWith(event.id));
    if (!(event.kind === 'loss' && wasOpen) && !isRepaired) continue;
    doubtfulUntilMs = event.endedAtMs;
    outcome = reports.find((report) => isFinal(report) && isBeyondDoubt(report, doubtfulUntilMs));
  }
  return { outcome, doubtfulUntilMs };
}

/** A replica may still show the state before a repair, so only the primary can end a doubt. */
function isBeyondDoubt({ exchange }: Report, doubtfulUntilMs: number | undefined): boolean {
  if (doubtfulUntilMs === undefined) return true;
  return (
    exchange.startedAtMs > doubtfulUntilMs &&
    (exchange.method === 'POST' || exchange.consistency === 'strong')
  );
}

/** A key creates one deal, which has the requested contents, and whose final status never changes. */
export function judgeDeal(deal: ToldDeal): Violation[] {
  const { outcome, doubtfulUntilMs, attempts } = deal;
  const reports = deal.reports.filter((report) => isBeyondDoubt(report, doubtfulUntilMs));
  const violations: Violation[] = [];
  const changed = reports.find((report) => isFinal(report) && report.status !== outcome?.status);
  if (outcome !== undefined && changed !== undefined) {
    const text = `The customer was told ${outcome.status}, and later ${changed.status}.`;
    violations.push({
      rule: 'outcome-changed',
      text,
      exchanges: [attempts[0], outcome.exchange, changed.exchange],
    });
  }
  const stored = reports.filter(({ exchange, path }) => exchange.method === 'POST' && path !== undefined);
  const second = stored.find(({ path }) => path !== stored[0].path);
  const wasReleased = [...attempts, ...reports].some(({ code }) => code === releasesKey);
  if (second !== undefined && !wasReleased) {
    const text = `One key has created ${stored[0].path} and ${second.path}.`;
    violations.push({ rule: 'key-used-twice', text, exchanges: [stored[0].exchange, second.exchange] });
  }
  const confirmed = reports.filter(({ status }) => status === 'CONFIRMED');
  const wrong = confirmed.find(({ view }) => !hasRequestedContents(view, deal));
  if (wrong !== undefined) {
    const text = `The confirmed deal ${JSON.stringify(wrong.view)} differs from its request, or from its first confirmation.`;
    violations.push({ rule: 'wrong-contents', text, exchanges: [attempts[0], wrong.exchange] });
  }
  return violations;
}

export interface PricedItem {
  readonly sku: string;
  readonly quantity: number;
  readonly priceMinor: number;
}

function hasRequestedContents(view: Json, { body, outcome }: ToldDeal): boolean {
  if (!('items' in body))
    return view['toAccountId'] === body.toAccountId && view['amountMinor'] === body.amountMinor;
  const items = view['items'] as PricedItem[];
  const totalMinor = items.reduce((sum, { quantity, priceMinor }) => sum + quantity * priceMinor, 0);
  const listOf = (list: OrderBody['items']): string =>
    list.map(({ sku, quantity }) => [sku, quantity]).join();
  const firstTotalMinor = outcome?.status === 'CONFIRMED' ? outcome.view['totalMinor'] : totalMinor;
  return (
    listOf(items) === listOf(body.items) &&
    view['totalMinor'] === totalMinor &&
    firstTotalMinor === totalMinor
  );
}

export function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
