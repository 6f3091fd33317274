import { useEffect } from 'preact/hooks';
import { useSignal, type ReadonlySignal } from '@preact/signals';
import type { RecordedOrder } from '#contract/console/theatre.js';
import { withCustomer } from '#protocols/trace/customer.js';
import { unrest } from '#protocols/trace/unrest.js';
import { ApiError, call } from '../shell/api.js';
import { nextVisibility } from '../shell/live.js';
import { orders } from '../shop/orders.js';
import type { OrderState, ShownOrder } from './shown-order.js';

const pollMs = 250;
/** Without a new event for this long, the events of a settled transaction are complete. */
const settledQuietMs = 750;
/** A transaction that has not settled can get its next event late, for example from a process that restarts. */
const openQuietMs = 60_000;
/** Duration of a pause by a fault. */
export const pauseMs = 5_000;
const retryMs = 1_000;

/** Reads the events of an order, and reads them again until the transaction has settled. */
export function useOrder(gid: string | undefined): ReadonlySignal<OrderState> {
  const state = useSignal<OrderState>({ kind: 'loading' });
  // A retry of this page can follow long after the transaction has settled.
  const attempts = orders.value.find(({ orderId }) => orderId === gid)?.attempts;
  useEffect(() => {
    if (gid === undefined) return undefined;
    const end = new AbortController();
    if (state.value.kind !== 'shown' || state.value.order.gid !== gid) state.value = { kind: 'loading' };
    void follow(gid, end.signal, (next) => (state.value = next));
    return () => end.abort();
  }, [gid, attempts]);
  return state;
}

async function follow(gid: string, signal: AbortSignal, show: (state: OrderState) => void): Promise<void> {
  let known: { readonly version: string; readonly sinceMs: number } | undefined;
  while (!signal.aborted) {
    const order = await read(gid);
    if (signal.aborted) return;
    if (typeof order === 'string') {
      // Events that are already on the page stay there while the shop does not respond.
      if (known === undefined) show({ kind: 'problem', code: order });
      if (order !== 'shop-unavailable' && order !== 'console-unavailable') return;
      await visibleAfter(retryMs);
      continue;
    }
    const version = `${order.events.length} ${order.outcome} ${order.placed?.outcome} ${order.placed?.isFaultIdle}`;
    const isNew = version !== known?.version;
    if (known === undefined || isNew) known = { version, sinceMs: performance.now() };
    const isSettled = unrest(order.events, pauseMs, Date.now() * 1000, order.missing) === undefined;
    const quietMs = performance.now() - known.sinceMs;
    const isOpen = !order.isRecorded && quietMs < (isSettled ? settledQuietMs : openQuietMs);
    if (isNew || !isOpen) show({ kind: 'shown', order, isOpen });
    if (!isOpen) return;
    await visibleAfter(pollMs);
  }
}

/** @returns the code of the problem if there are no events */
async function read(gid: string): Promise<ShownOrder | string> {
  try {
    const order = await call<RecordedOrder>('GET', `/api/orders/${encodeURIComponent(gid)}/events`);
    const events = withCustomer(order.events, order.placed?.calls);
    return { ...order, events, waitedMs: order.placed?.waitedMs, isRecorded: order.isCopy };
  } catch (error) {
    if (error instanceof ApiError) return error.code;
    throw error;
  }
}

/** Waits, and longer while the tab is hidden. */
async function visibleAfter(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
  if (document.hidden) await nextVisibility();
}
