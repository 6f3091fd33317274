import { effect } from '@preact/signals';
import { path } from '../shell/address.js';
import { describeProblem } from '../shell/problem-texts.js';
import { reasonOfFailure } from '../shop/failure-reason.js';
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
  if ('problem' in order) return order.problem;
  if (path.value === shownAt) open(order.gid);
  return undefined;
}

function recordOf(key: string): Promise<{ readonly gid: string } | { readonly problem: string }> {
  return new Promise((resolve) => {
    const stop = effect(() => {
      const order = orders.value.find((one) => one.key === key);
      if (order?.orderId !== undefined) resolve({ gid: order.orderId });
      else if (order === undefined) resolve({ problem: describeProblem('shop-unavailable') });
      else if (order.outcome === 'failure') resolve({ problem: reasonOfFailure(order) });
      else return;
      queueMicrotask(() => stop());
    });
  });
}
