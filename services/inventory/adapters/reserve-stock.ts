import { reserveStockAction, type ReserveStock } from '#contract/order/actions.js';
import { only, type BranchHandler } from '#transactions/participant/branch-handler.js';
import { Fence } from '#transactions/participant/fence.js';
import { stockLedger } from './ledger.js';
import { cancel, confirm, putAside, redo, take, undo } from './stock-statements.js';

const fence = new Fence('inventory');

/**
 * The branch that takes all items of an order out of stock, or none. `changed` receives the skus with changed
 * stock.
 */
export function reserveStock(changed: (skus: readonly string[]) => void): BranchHandler<ReserveStock> {
  return {
    action: reserveStockAction,
    schema: 'inventory',
    reservations: 'inventory.reservations',
    apply: (sql, branches) => fence.runFenced(sql, branches, take, valuesOf),
    try: (sql, branches) => fence.runFenced(sql, branches, putAside, valuesOf),
    confirm: (sql, branches) => fence.decide(sql, branches, confirm, ['tried']),
    cancel: (sql, branches) => fence.decide(sql, branches, cancel, ['applied', 'tried']),
    forbid: (sql, branch) => fence.forbid(sql, branch),
    redo: (sql, branch) => only(fence.runFenced(sql, [branch], redo, valuesOf)),
    undo: (sql, branch) => fence.undo(sql, branch, undo),
    inspect: (sql, goal) => {
      const items = goal.payload.items.map(({ sku, quantity }) => ({ key: sku, amount: quantity }));
      return stockLedger.inspect(sql, goal, items, changed);
    },
    find: (sql, branch) => fence.find(sql, branch),
    changed: ({ items }) => changed(items.map(({ sku }) => sku)),
  };
}

/** The items of all branches, each with the place of its branch. */
function valuesOf(payloads: readonly ReserveStock[]): unknown[] {
  const items = payloads.flatMap(({ items: ordered }, index) =>
    ordered.map((item) => ({ ...item, place: index + 1 })),
  );
  return [
    items.map(({ place }) => place),
    items.map(({ sku }) => sku),
    items.map(({ quantity }) => quantity),
    items.map(({ priceMinor }) => priceMinor),
  ];
}
