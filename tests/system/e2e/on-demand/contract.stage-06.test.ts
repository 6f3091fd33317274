import { randomUUID } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { describeContract, localShop } from '../contract.js';
import { placeOrder } from '../place-order.js';
import { useShop } from '../shop.js';
import { Customer, plentifulProducts, productPageSchema, ShopClient } from '../shop-client.js';
import { waitUntil } from '../wait-until.js';

const deadlineMs = 30_000;

describe('stage 6, a search service beside the shop', () => {
  const shop = useShop(6);
  describeContract(() => localShop(shop()));

  const skusFor = async (query: string, consistency: string): Promise<string[]> => {
    const guest = new ShopClient(shop().url);
    const headers = { 'x-consistency': consistency };
    const { status, body } = await guest.get(`/api/products?query=${query}`, { headers });
    expect(status).toBe(200);
    return productPageSchema.parse(body).items.map(({ sku }) => sku);
  };

  const servedBy = async (path: string): Promise<string | null> =>
    (await new ShopClient(shop().url).get(path)).headers.get('x-served-by');

  it('serves lists from the search service, and everything else from the shop', async () => {
    for (const path of ['/api/products', '/api/products?query=mug&page=2'])
      expect([path, await servedBy(path)]).toEqual([path, 'search']);
    for (const path of ['/api/products/SOLD-OUT', '/api/orders', '/api/docs', '/control/topology'])
      expect([path, await servedBy(path)]).toEqual([path, expect.stringMatching(/^monolith-\d$/)]);
  });

  it('finds a new product at once with a strong read, and later with an eventual one', async () => {
    const admin = new ShopClient(shop().url, shop().adminToken);
    for (let turn = 0; turn < 5; turn += 1) {
      const sku = `NEW-${randomUUID().slice(0, 8).toUpperCase()}`;
      const body = { sku, name: 'Something new', priceMinor: 1_250, available: 5 };
      expect((await admin.call('POST', '/control/products', { body })).status).toBe(201);
      expect(await skusFor(sku, 'strong')).toEqual([sku]);
      await waitUntil(`${sku} is found`, deadlineMs, async () =>
        (await skusFor(sku.toLowerCase(), 'eventual')).length > 0 ? true : undefined,
      );
    }
  });

  it('keeps lists, product pages and orders available while the search service is down', async () => {
    const customer = await Customer.open(shop().url);
    const [{ sku }] = await plentifulProducts(customer);
    const expectAvailable = async (): Promise<void> => {
      // nginx sends lists to the monolith.
      for (const path of ['/api/products', `/api/products/${sku}`])
        expect([path, (await customer.get(path)).status]).toEqual([path, 200]);
      expect((await placeOrder(customer, { items: [{ sku, quantity: 1 }] })).status).toBe(201);
    };
    const search = await shop().pidOf('search');
    // A paused process is not restarted, so it stays unavailable during the test.
    process.kill(search, 'SIGSTOP');
    try {
      await expectAvailable();
    } finally {
      process.kill(search, 'SIGCONT');
    }
    process.kill(search, 'SIGKILL');
    await expectAvailable();
    await waitUntil('the lists come from a new search process', deadlineMs, async () =>
      (await servedBy('/api/products')) === 'search' ? true : undefined,
    );
    expect(await shop().pidOf('search')).not.toBe(search);
  });
});
