import { beforeAll, describe, expect, it } from '@jest/globals';
import { missingVoteCode } from '#protocols/commit/vote-and-decide.js';
import { OrderStream } from '../crash/order-stream.js';
import { Customer, listProducts, type Product, ShopClient } from '../e2e/shop-client.js';
import { useShop } from '../e2e/shop.js';
import { waitUntil } from '../e2e/wait-until.js';

const finalDeadlineMs = 120_000;

// Timeouts and overload are not the subject here.
describe('a shop of stage 10', () => {
  const shop = useShop(10, {
    settings: [
      'orders.deadlineMs=5000',
      'overload.enabled=false',
      'postgres.failover=cold',
      'postgres.patience=3',
    ],
  });
  let products: Product[];

  beforeAll(async () => {
    products = (await listProducts(new ShopClient(shop().url))).filter(({ available }) => available > 1_000);
  });

  it.each(['saga', 'tcc', '2pc', '3pc', 'none'])(
    'confirms an order under %s, and charges it once',
    async (protocol) => {
      const customers = new Map([[await Customer.open(shop().url, 1_000_000), 1_000_000]]);
      const stream = new OrderStream(customers, { products, protocols: [protocol], finalDeadlineMs });
      // On a starved machine a vote can be late, and the protocol must then abort. Every other rejection fails the test.
      const order = await waitUntil('an order whose votes are in time', finalDeadlineMs, async () => {
        await stream.place(1, () => undefined);
        const latest = (await stream.settle()).at(-1);
        return latest?.code === missingVoteCode ? undefined : latest;
      });
      expect(order).toMatchObject({ status: 'CONFIRMED', protocol });
      const { expected, actual } = await stream.balances();
      expect(actual).toEqual(expected);
    },
  );

  it('ends every order, and charges each one once, although its coordinators are killed', async () => {
    const stream = await OrderStream.open(shop().url, { products, finalDeadlineMs });
    // Both, since either may be the active one.
    const pids = [await shop().pidOf('coordinator-1'), await shop().pidOf('coordinator-2')];
    await stream.place(36, (placed) => {
      if (placed === 12) for (const pid of pids) process.kill(pid, 'SIGKILL');
    });
    const statuses = (await stream.settle()).map(({ status }) => status);
    expect(new Set(statuses)).toEqual(new Set(['CONFIRMED', 'REJECTED']));
    const { expected, actual } = await stream.balances();
    expect(actual).toEqual(expected);
  });

  it('passes verify', async () => {
    const { ok, laws } = await shop().verify('--wait', '60');
    expect(laws.filter((law) => !law.ok)).toEqual([]);
    expect(ok).toBe(true);
  });
});
