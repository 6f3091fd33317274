import { effect } from '@preact/signals';
import { path } from '../shell/address.js';
import { describeProblem } from '../shell/problem-texts.js';
import { orders, placeOrder, type OrderOptions } from '../shop/orders.js';

/**
 * Places an order, as the shop's page does, and opens it when its id is known, which can be before its outcome. It stays
 * closed if the visitor has left the screen.
 *
 * @returns the text of the problem if the shop has recorded no order
 */
export async function openNewOrder(
  options: OrderOptions,
  open: (gid: string) => void,
): Promise<string | undefined> {
  const shownAt = path.value;
  const order = await recordOf(placeOrder(options));
  if ('code' in order) return describeProblem(order.code);
  if (path.value === shownAt) open(order.gid);
  return undefined;
}

/** The code is that of the console if there was no connection to the shop. */
function recordOf(key: string): Promise<{ readonly gid: string } | { readonly code: string }> {
  return new Promise((resolve) => {
    const stop = effect(() => {
      const order = orders.value.find((one) => one.key === key);
      if (order?.orderId !== undefined) resolve({ gid: order.orderId });
      else if (order === undefined || order.outcome === 'failure')
        resolve({ code: order?.problem ?? order?.last?.code ?? 'shop-unavailable' });
      else return;
      queueMicrotask(() => stop());
    });
  });
}
