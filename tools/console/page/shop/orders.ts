import { signal } from '@preact/signals';
import { outcomeOf, type Outcome } from '#contract/console/attempt-outcome.js';
import type { OrderCause } from '#contract/console/order-causes.js';
import type { Attempt, PlaceOrder } from '#contract/console/shop.js';
import { ApiError, call } from '../shell/api.js';
import { isExported } from '../shell/exported.js';
import { newKey } from './new-key.js';
import {
  findOpenKey,
  forgetOpenOrder,
  keepOpenOrder,
  keepOrderId,
  readOpenOrders,
  type OpenOrder,
} from './open-orders.js';

/** The responses that a real shop once gave to an order. The page replays them, and sends nothing. */
interface OrderRecording {
  /** The key of the order's events in recorded/orders.json. */
  readonly name: string;
  readonly attempts: readonly Attempt[];
}

/** An order of this page. */
export interface PageOrder {
  readonly key: string;
  readonly items: PlaceOrder['items'];
  readonly startedAtMs: number;
  /** The card in which the order waits for its first response. It has no influence on the outcome. */
  readonly expected: Outcome;
  readonly recording: OrderRecording | undefined;
  /** Undefined until the first attempt has ended. */
  readonly outcome: Outcome | undefined;
  readonly attempts: number;
  /** The last attempt that says something about the outcome. */
  readonly last: Attempt | undefined;
  readonly orderId: string | undefined;
  /** Time from the click to the final outcome. */
  readonly settledAfterMs: number | undefined;
  /** The first attempt whose outcome was unknown. */
  readonly timeout: Attempt | undefined;
  /** Defined while the page waits for a click before its next attempt. */
  readonly retry: (() => void) | undefined;
  readonly problem: string | undefined;
}

export interface OrderOptions {
  readonly items: PlaceOrder['items'];
  readonly protocol?: string | undefined;
  readonly cause?: OrderCause | undefined;
  /** A speaker needs time to explain a timeout. */
  readonly isRetriedByHand?: boolean;
  /** Default: a timeout if the order has a fault, and otherwise a success. */
  readonly expected?: Outcome;
  readonly recording?: OrderRecording;
}

const retryMs = 400;
const maxOpenMs = 60_000;
const maxOrders = 200;
/** With any other problem of the console, it has not sent the order. */
const unclearProblems = ['console-unavailable', 'internal'];

export const orders = signal<readonly PageOrder[]>([]);
/**
 * Also of the orders that the list has dropped. An order with a timeout counts again with its final outcome.
 * A recorded order does not count.
 */
export const counts = signal<Readonly<Record<Outcome, number>>>({ success: 0, failure: 0, timeout: 0 });

/**
 * Places an order, and repeats it under the same key until its outcome is known. Until then, a visitor who asks for the
 * same purchase again is impatient, and gets a retry instead of a second order.
 *
 * @param count how many such orders make up the purchase; only the first order has the fault
 * @returns the key of the first order
 */
export function placeOrder(options: OrderOptions, count = 1): string {
  const openKey = options.recording === undefined && !isExported ? findOpenKey(options) : undefined;
  if (openKey !== undefined) {
    orders.value.find(({ key }) => key === openKey)?.retry?.();
    return openKey;
  }
  const key = placeNewOrder(options);
  const { items, protocol } = options;
  for (let index = 1; index < count; index += 1) placeNewOrder({ items, protocol });
  return key;
}

function placeNewOrder({
  items,
  protocol,
  cause,
  isRetriedByHand = false,
  ...options
}: OrderOptions): string {
  const { recording, expected = cause === undefined ? 'success' : 'timeout' } = options;
  const open = {
    body: { key: newKey(), items, ...(protocol !== undefined && { protocol }) },
    cause,
    isRetriedByHand,
    placedAtMs: Date.now(),
  };
  if (recording === undefined && !isExported) keepOpenOrder(open);
  const order = show(open.body, { expected, recording });
  // The fault is for the first attempt.
  void send(order, { ...open.body, ...(cause !== undefined && { cause }) }).then((sent) =>
    settle(sent, open),
  );
  return order.key;
}

/** The page was reloaded, so the responses to these orders are lost. */
function resumeOpenOrders(): void {
  for (const open of readOpenOrders()) {
    const timeout = { ended: 'no-response', afterMs: Date.now() - open.placedAtMs } as const;
    void settle(
      update(show(open.body, { expected: 'timeout', recording: undefined }), {
        startedAtMs: performance.now() - timeout.afterMs,
        outcome: 'timeout',
        attempts: 1,
        orderId: open.orderId,
        timeout,
      }),
      open,
    );
  }
}

function show({ key, items }: PlaceOrder, kind: Pick<PageOrder, 'expected' | 'recording'>): PageOrder {
  const order: PageOrder = {
    key,
    items,
    startedAtMs: performance.now(),
    ...kind,
    outcome: undefined,
    attempts: 0,
    last: undefined,
    orderId: undefined,
    settledAfterMs: undefined,
    timeout: undefined,
    retry: undefined,
    problem: undefined,
  };
  orders.value = [order, ...orders.value].slice(0, maxOrders);
  return order;
}

async function settle(sent: PageOrder, { body, isRetriedByHand }: OpenOrder): Promise<void> {
  let order = sent;
  let retriesEndAtMs = isRetriedByHand ? 0 : order.startedAtMs + maxOpenMs;
  while (order.outcome === 'timeout') {
    if (performance.now() < retriesEndAtMs) await new Promise((resolve) => setTimeout(resolve, retryMs));
    else {
      await waitForClick(order);
      retriesEndAtMs = performance.now() + maxOpenMs;
    }
    // Where no coordinator finishes the order, only a retry does.
    order = await send(order, body);
  }
  if (!isExported) forgetOpenOrder(order.key);
}

async function waitForClick(order: PageOrder): Promise<void> {
  await new Promise<void>((resolve) => update(order, { retry: () => resolve() }));
  update(order, { retry: undefined });
}

async function send(order: PageOrder, body: PlaceOrder): Promise<PageOrder> {
  const recorded = order.recording?.attempts[order.attempts];
  if (recorded !== undefined) await new Promise((resolve) => setTimeout(resolve, recorded.afterMs));
  let attempt: Attempt;
  try {
    attempt = recorded ?? (await call<Attempt>('POST', '/api/shop/orders', body));
  } catch (error) {
    if (error instanceof ApiError && !unclearProblems.includes(error.code) && order.outcome === undefined)
      return update(order, {
        outcome: 'failure',
        problem: error.code,
        settledAfterMs: performance.now() - order.startedAtMs,
      });
    // After a timeout, or without a whole response of the console, the order may exist.
    attempt = { ended: 'no-response', afterMs: Math.round(performance.now() - order.startedAtMs) };
  }
  const outcome = outcomeOf(attempt, order.outcome);
  if (attempt.orderId !== undefined && !isExported) keepOrderId(order.key, attempt.orderId);
  return update(order, {
    outcome,
    last: attempt,
    attempts: order.attempts + 1,
    orderId: attempt.orderId ?? order.orderId,
    timeout: order.timeout ?? (outcome === 'timeout' ? attempt : undefined),
    settledAfterMs: outcome === 'timeout' ? undefined : performance.now() - order.startedAtMs,
  });
}

function update(order: PageOrder, change: Partial<PageOrder>): PageOrder {
  const next = { ...order, ...change };
  orders.value = orders.value.map((one) => (one.key === order.key ? next : one));
  const { outcome } = next;
  if (outcome !== undefined && outcome !== order.outcome && order.recording === undefined)
    counts.value = { ...counts.value, [outcome]: counts.value[outcome] + 1 };
  return next;
}

if (!isExported) resumeOpenOrders();
