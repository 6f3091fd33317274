/** Derives the changes of each balance, stock and shipment from a history. An amount is named by the path that reads it. */
import type { Exchange, History } from '../history.js';
import { Amount, type Change } from './amount.js';
import { append, type ToldDeal } from './told-deals.js';

/**
 * An account or product that exists has this value plus its balance or stock, and a 404 has the value 0. So a creation is
 * a change like any other. The value is far above every balance, and far below 2^53.
 */
export const existing = 2 ** 48;

/**
 * The isolation of the protocols (docs/how-it-works/protocols/README.md). These protocols show nothing of a deal that is
 * aborted, and refuse no other deal because of it. TCC shows reserved stock as missing, and holds money invisibly. All
 * other protocols show each step until its compensation.
 */
const isolating = ['local', '2pc', '3pc'];

/** Returns the amounts that the history determines. It omits each account and product whose opening value it lacks. */
export function listAmounts(history: History, deals: readonly ToldDeal[]): Map<string, Amount> {
  const changes = new Map<string, Change[]>();
  for (const deal of deals) for (const [path, change] of changesOf(deal)) append(changes, path, change);
  const amounts = new Map<string, Amount>();
  for (const [path, opening] of listOpenings(history, changes))
    amounts.set(path, new Amount([opening, ...(changes.get(path) ?? [])]));
  for (const [path, list] of changes)
    if (path.startsWith('/api/shipments/')) amounts.set(path, new Amount(list));
  return amounts;
}

/** Returns the value that a read shows of an account or a product, or undefined if the read has failed. */
export function valueOf({ status, answer }: Exchange): number | undefined {
  if (status === 404) return 0;
  return status === 200 ? existing + Number(answer['balanceMinor'] ?? answer['available']) : undefined;
}

function changesOf(deal: ToldDeal): [path: string, Change][] {
  const { body, payerId, outcome, protocol = '', startedAtMs, attempts, reports } = deal;
  const isKept = outcome?.status === 'CONFIRMED';
  const mayBeKept = isKept || outcome === undefined;
  const isReserved = mayBeKept || !isolating.includes(protocol);
  // Without a protocol, the completed steps of a rejected deal remain.
  const staysHalfDone = protocol === 'none' && !isKept;
  const change = {
    deal,
    startedAtMs,
    settledAtMs: outcome === undefined || staysHalfDone ? Infinity : outcome.exchange.endedAtMs,
    isKept,
    isVisible: isReserved,
    isReserved,
    isDoubtful: deal.doubtfulUntilMs !== undefined,
    exchanges: outcome === undefined ? [attempts[0]] : [attempts[0], outcome.exchange],
  };
  const payment = { ...change, isVisible: mayBeKept || (isReserved && protocol !== 'tcc') };
  if (!('items' in body)) {
    const deposit = { ...change, delta: body.amountMinor, isVisible: mayBeKept || staysHalfDone };
    return [
      [`/api/accounts/${payerId}`, { ...payment, delta: -body.amountMinor }],
      [`/api/accounts/${body.toAccountId}`, deposit],
    ];
  }
  const views = outcome === undefined ? reports : [outcome, ...reports];
  const totalMinor = views.map(({ view }) => view['totalMinor']).find((total) => typeof total === 'number');
  // The shop may have charged any amount for an order whose total and outcome the customer never learned.
  const isDoubtful = change.isDoubtful || (totalMinor === undefined && mayBeKept);
  const shipment = outcome?.path?.replace('/api/orders/', '/api/shipments/');
  return [
    [`/api/accounts/${payerId}`, { ...payment, isDoubtful, delta: -Number(totalMinor ?? 0) }],
    ...body.items.map(({ sku, quantity }): [string, Change] => [
      `/api/products/${sku}`,
      { ...change, delta: -quantity },
    ]),
    ...(shipment === undefined ? [] : [[shipment, { ...change, delta: 1 }] as [string, Change]]),
  ];
}

/** An amount opens with its creation, or with a strong read that has ended before the first deal began. */
function listOpenings(
  history: History,
  changes: ReadonlyMap<string, readonly Change[]>,
): Map<string, Change> {
  const openings = listCreations(history);
  for (const exchange of history.exchanges) {
    const { path, consistency, status, endedAtMs } = exchange;
    const isOpening =
      consistency === 'strong' && status === 200 && /^\/api\/(accounts|products)\//.test(path);
    if (!isOpening || openings.has(path)) continue;
    if (changes.get(path)?.some(({ startedAtMs }) => startedAtMs < endedAtMs) === true) continue;
    // Nothing is known about the time before this read, which a replica or the cache may still show.
    const unknownPast = { startedAtMs: -Infinity, settledAtMs: endedAtMs, isDoubtful: true };
    openings.set(path, { ...creation, ...unknownPast, delta: valueOf(exchange)!, exchanges: [exchange] });
  }
  return openings;
}

const creation = { isKept: true, isVisible: true, isReserved: true };

function listCreations({ exchanges, events }: History): Map<string, Change> {
  const accountIds = new Map(exchanges.map(({ customer, accountId }) => [customer, accountId]));
  const attemptsByPath = new Map<string, Exchange[]>();
  for (const exchange of exchanges) {
    const { path, body, customer } = exchange;
    if (path === '/api/accounts') append(attemptsByPath, `${path}/${accountIds.get(customer)}`, exchange);
    if (path === '/control/products')
      append(attemptsByPath, `/api/products/${String(body?.['sku'])}`, exchange);
  }
  const creations = new Map<string, Change>();
  for (const [path, attempts] of attemptsByPath) {
    const [{ body, startedAtMs }] = attempts;
    // `owner-taken` and `sku-taken` acknowledge an earlier attempt whose response was lost.
    const acknowledged = attempts.find(
      ({ status, code }) => status === 201 || code?.endsWith('-taken') === true,
    );
    const settledAtMs = acknowledged?.endedAtMs ?? Infinity;
    const mayBeLost = events.some(
      (event) => event.kind === 'loss' && startedAtMs < event.endedAtMs && settledAtMs > event.startedAtMs,
    );
    creations.set(path, {
      ...creation,
      delta: existing + Number(body?.['openingBalanceMinor'] ?? body?.['available']),
      startedAtMs,
      settledAtMs: mayBeLost ? Infinity : settledAtMs,
      isDoubtful: mayBeLost,
      exchanges: [acknowledged ?? attempts[0]],
    });
  }
  return creations;
}
