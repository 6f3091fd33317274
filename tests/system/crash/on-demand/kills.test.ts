import { describe, expect, it } from '@jest/globals';
import { findLiveRun } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { poorMinor, richMinor, steadyOrders } from '../../../support/customer/plan.js';
import { useShop } from '../../e2e/shop.js';
import { listProducts, ShopClient } from '../../e2e/shop-client.js';
import { describeKills } from '../kill-each.js';
import { compareBooks } from '../kills/compare-books.js';
import { readBooks } from '../kills/read-books.js';

const crowd = {
  // Some accounts can pay nothing, so that their orders must be undone.
  balances: Array.from({ length: 64 }, (_, index) => (index % 16 === 0 ? poorMinor : richMinor)),
  // Few, so that many orders compete for one row.
  skus: steadyOrders.skus,
  // Only the first three orders get this product.
  soldOut: 'RARE-3',
  // Each order would be followed by about 30 reads. shop.test.ts has them, with six customers.
  readsEffects: false,
  deadlineMs: 60_000,
};

describe('a shop of stage 10 of which a process is killed while 64 customers order', () => {
  const shop = useShop(10, { settings: [] });
  const services = ['order-1', 'inventory-1', 'account-1', 'coordinator-1', 'coordinator-2', 'search'];
  const others = ['control-plane', 'database-failover-1', 'store-1', 'redis', 'nginx', 'a replica'];
  const customers = describeKills(shop, [...services, ...others], crowd);

  it('has tables that agree with all answers, by SQL that is independent of verify', async () => {
    const state = findStateFolder(shop().stateFolder)!;
    const products = await listProducts(new ShopClient(shop().url));
    const prices = new Map(products.map(({ sku, priceMinor }) => [sku, priceMinor]));
    const deals = customers.flatMap((customer) => customer.deals);
    expect(compareBooks(deals, prices, await readBooks(state, findLiveRun(state)!.processes))).toEqual([]);
  });

  // Last, because further customers write meanwhile, whose orders the comparison does not know.
  describeKills(shop, ['the primary'], crowd);
});
