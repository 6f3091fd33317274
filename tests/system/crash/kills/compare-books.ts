import type { Deal } from '../../../support/customer/deal.js';
import type { Books } from './read-books.js';

/**
 * Compares the books with what the customers know. The sums contain every order since the start of the shop, and use
 * nothing of the shop's own check.
 */
export function compareBooks(
  deals: readonly Deal[],
  prices: ReadonlyMap<string, number>,
  { accounts, taken, orders, leftOver }: Books,
): string[] {
  const violations: string[] = [];
  const spent = new Map<string, number>();
  const bought = new Map<string, number>();
  for (const { id, payer, key, body, status: reported } of deals) {
    const status = orders.get(`${payer.id} ${key}`);
    if (status !== reported)
      violations.push(`order ${id} was reported ${reported}, and is ${status ?? 'missing'}`);
    if (reported !== 'CONFIRMED' || !('items' in body)) continue;
    for (const { sku, quantity } of body.items) {
      add(spent, payer.id, quantity * (prices.get(sku) ?? 0));
      add(bought, sku, quantity);
    }
  }
  if (orders.size !== deals.length)
    violations.push(`there are ${orders.size} orders, and the customers have placed ${deals.length}`);
  for (const id of new Set(deals.map(({ payer }) => payer.id))) {
    const account = accounts.get(id);
    const paid = (account?.opening ?? 0) - (account?.balance ?? 0);
    const expected = spent.get(id) ?? 0;
    if (paid !== expected) violations.push(`account ${id} has paid ${paid} for orders of ${expected}`);
  }
  for (const sku of new Set([...bought.keys(), ...taken.keys()])) {
    const [gone, sold] = [taken.get(sku) ?? 0, bought.get(sku) ?? 0];
    if (gone !== sold) violations.push(`${gone} of ${sku} are gone, and ${sold} were ordered`);
  }
  if (leftOver > 0) violations.push(`${leftOver} reservations or prepared transactions are left`);
  return violations;
}

function add(sums: Map<string, number>, name: string, amount: number): void {
  sums.set(name, (sums.get(name) ?? 0) + amount);
}
