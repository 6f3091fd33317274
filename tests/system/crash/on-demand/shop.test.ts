import { beforeAll, describe, expect, it } from '@jest/globals';
import { competingOrders } from '../../../support/customer/plan.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { describeRemoteCommands } from '../../e2e/remote-commands.js';
import { useShop } from '../../e2e/shop.js';
import { listProducts, type Product, ShopClient } from '../../e2e/shop-client.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { describeFailover } from '../failover.js';
import { describeKills } from '../kill-each.js';
import { describeSilence } from '../silent-participant.js';
import { describeTraffic } from '../traffic.js';

/** What `crash/shop.test.ts` leaves out: other victims, and processes that fall silent. */
describe('a shop of stage 10, on demand', () => {
  const shop = useShop(10);
  let products: Product[];

  beforeAll(async () => {
    const all = await listProducts(new ShopClient(shop().url));
    products = all.filter(({ available }) => available > 1_000);
  });

  describe('of which a process is killed while orders come in', () => {
    describeKills(shop, [
      'order-1',
      'inventory-1',
      'control-plane',
      'account-1',
      'coordinator-2',
      'search',
      'redis',
      'database-failover-1',
      'a replica',
    ]);
  });

  describeRemoteCommands(shop);
  describeSilence(shop, () => products.slice(0, 2));
  describeTraffic(shop, () => products[0]);

  it('goes on reading products and taking orders while Redis is silent', async () => {
    const redis = await shop().pidOf('redis');
    process.kill(redis, 'SIGSTOP');
    try {
      const client = new ShopClient(shop().url);
      expect((await client.get(`/api/products/${products[0]?.sku}`)).status).toBe(200);
      expect((await client.get('/api/products/NO-SUCH-SKU')).status).toBe(404);
      const customer = await TestCustomer.open(shop().url, competingOrders);
      await customer.place(6);
      await customer.settle();
    } finally {
      process.kill(redis, 'SIGCONT');
    }
    await waitUntil('a cache that works again', competingOrders.deadlineMs, async () => {
      const { processes } = await shop().status();
      return processes.every((entry) => entry.state === 'ready') ? true : undefined;
    });
  });

  describe('whose primary is lost while orders come in', () => describeFailover(shop, ['kill']));
});
