import { confirmOrderAction, debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import { orderAction } from '#contract/order/order-action.js';
import { branchOf, type Branch } from '#transactions/branches/branch.js';
import type { Order } from './orders.js';

/**
 * The branches of an order's transaction, in the order of its saga: the branch with the most rejections comes
 * first.
 */
export function branchesOf(
  order: Pick<Order, 'accountId' | 'items' | 'totalMinor' | 'addedBranches'>,
): Branch[] {
  if (order.totalMinor === null) throw new Error('An order is executed after it was priced');
  const items = order.items.map(({ sku, quantity, priceMinor = 0 }) => ({ sku, quantity, priceMinor }));
  const payload = { accountId: order.accountId, items, totalMinor: order.totalMinor };
  const added = Object.entries(order.addedBranches ?? {}).sort(([left], [right]) => (left < right ? -1 : 1));
  return [
    branchOf(reserveStockAction, { items }),
    branchOf(debitAccountAction, { accountId: order.accountId, amountMinor: order.totalMinor }),
    ...added.map(([service, action]) => branchOf(orderAction(service, action), payload)),
    branchOf(confirmOrderAction, {}),
  ];
}
