import { confirmOrderAction, debitAccountAction, reserveStockAction } from '#contract/order/actions.js';
import { toSentPayload, type OrderPayload } from '#contract/order/order-action.js';
import { branchOf, type Branch } from '#transactions/branches/branch.js';
import type { Order } from './orders.js';

type OrderContent = Pick<Order, 'accountId' | 'items' | 'totalMinor' | 'addedBranches' | 'data'>;

/**
 * The branches of an order's transaction, in the order of its saga: the branch with the most rejections comes
 * first.
 */
export function branchesOf(order: OrderContent): Branch[] {
  if (order.totalMinor === null) throw new Error('An order is executed after it was priced');
  return [
    branchOf(reserveStockAction, { items: itemsOf(order) }),
    branchOf(debitAccountAction, { accountId: order.accountId, amountMinor: order.totalMinor }),
    ...branchesOfAddedServices(order),
    branchOf(confirmOrderAction, {}),
  ];
}

/** Each branch gets only the data of its own service. Prices that are not known yet are 0. */
export function branchesOfAddedServices(order: OrderContent): Branch[] {
  const { accountId, addedBranches, data = {} } = order;
  if (addedBranches === undefined) return [];
  const common = { accountId, items: itemsOf(order), totalMinor: order.totalMinor ?? 0 };
  return Object.entries(addedBranches).map(([participant, action]) => ({
    participant,
    action,
    payload: toSentPayload(common, data[participant]),
    routingKey: accountId,
  }));
}

function itemsOf({ items }: OrderContent): OrderPayload['items'] {
  return items.map(({ sku, quantity, priceMinor = 0 }) => ({ sku, quantity, priceMinor }));
}
