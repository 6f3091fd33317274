import { describe, expect, it } from '@jest/globals';
import { Customer, plentifulProducts, ShopClient } from '../../e2e/shop-client.js';
import { insist, useSeparateShop } from '../clusters/separate-shop.js';

describe.each([8, 9])('stage %i with a cluster for each database', (stage) => {
  const separate = useSeparateShop(stage);

  it('shows a session the effects of its order during lag', async () => {
    expect(await separate().staleReadsDuringLag('saga')).toEqual(['eventual']);
  });

  it("reads products and orders, and adds products, while the account's primary is down", async () => {
    const { shop } = separate();
    const customer = await Customer.open(shop.url);
    const [{ sku }] = await plentifulProducts(customer);
    const placed = await insist(() => customer.postOrder({ items: [{ sku, quantity: 1 }] }, 'key'), [201]);
    const read = async (path: string) => customer.get(path, { headers: { 'x-consistency': 'strong' } });
    const statuses: number[] = [];
    const whileDown = async () => {
      await insist(() => read(`/api/accounts/${customer.accountId}`), [503]);
      const body = { sku: 'NEW-1', name: 'New', priceMinor: 1, available: 1 };
      statuses.push(
        (await new ShopClient(shop.url, shop.adminToken).call('POST', '/control/products', { body })).status,
      );
      for (const path of [
        `/api/products/${sku}`,
        '/api/products?query=NEW-1',
        placed.headers.get('location') ?? '',
      ])
        statuses.push((await read(path)).status);
    };
    await separate().killPrimaries(['shop-account'], { whileDown });
    expect(statuses).toEqual([201, 200, 200, 200]);
  });
});
