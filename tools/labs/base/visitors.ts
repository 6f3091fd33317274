import { CustomerSession } from '#client/customer-session.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import type { LoadPlan } from '#load/load-plan.js';
import { reachTarget, requireTarget } from '#load/load-target.js';
import { authorizationLines } from '#load/shop-visitors.js';
import { degradedHeader } from './tally.js';

/** A plan without its loop and its duration. */
export type Visitors = Omit<LoadPlan, 'loop' | 'durationMs'>;

/** Opens the accounts of visitors who read product pages, and order two products. */
export async function planVisitors(
  shop: FrontDoorClient,
  { customers, deadlineMs, pagesPerOrder }: Record<'customers' | 'deadlineMs' | 'pagesPerOrder', number>,
): Promise<Visitors> {
  const skus = (await listPlentifulProducts(shop, 1)).map(({ sku }) => sku);
  const paths = skus.map((sku) => `/api/products/${sku}`);
  const bodies = skus.map((first, number) => {
    const pair = new Set([first, skus[(number * 7 + 1) % skus.length]]);
    return JSON.stringify({ items: [...pair].map((sku) => ({ sku, quantity: 1 })) });
  });
  const kinds = [
    { name: 'order', weight: 1, method: 'POST', paths: ['/api/orders'], bodies, expected: [201, 202] },
    { name: 'page', weight: pagesPerOrder, method: 'GET', paths, expected: [200] },
  ] as const;
  return {
    // The admin token proves the permission.
    ...(await reachTarget(requireTarget(shop.url, true))),
    kinds: kinds.filter(({ weight }) => weight > 0),
    clients: customers,
    clientHeaders: await authorizationLines(await CustomerSession.openMany(shop, customers, { name: 'lab' })),
    groupHeader: degradedHeader,
    warmUpMs: 0,
    timeoutMs: deadlineMs,
    seed: 1,
    workers: 1,
  };
}
