import { describe, expect, it } from '@jest/globals';
import { ShopClient } from '../e2e/shop-client.js';
import { useSeparateShop } from './clusters/separate-shop.js';
import { insist, Traders } from './clusters/traders.js';
import { brokenLaws } from './run-case.js';

describe('a shop with a cluster for each database, and synchronous replicas', () => {
  const separate = useSeparateShop(10, 'postgres.synchronous=flush');

  it("keeps its guarantees when the account's and the coordinator's primaries are killed", async () => {
    const { shop, control } = separate();
    expect((await separate().staleReadsDuringLag('saga')).filter((level) => level !== 'eventual')).toEqual(
      [],
    );
    const traders = await Traders.start(shop.url, shop.adminToken);
    const readOthers = async () => {
      const { customer, path, sku } = traders.deals.find((deal) => deal.sku !== undefined)!;
      const client = new ShopClient(shop.url, customer.token);
      const read = (of: string) => client.get(of, { headers: { 'x-consistency': 'strong' } });
      await insist(() => read(`/api/accounts/${customer.accountId}`), [503]);
      expect([(await read(`/api/products/${sku}`)).status, (await read(path)).status]).toEqual([200, 200]);
    };
    try {
      await traders.untilAllSucceed();
      await separate().killPrimaries(['account', 'coordinator'], { whileDown: readOthers });
      await traders.untilAllSucceed();
    } finally {
      await traders.stop();
    }
    expect(await brokenLaws(control)).toEqual([]);
    expect(await traders.audit()).toEqual({ changed: [], wrongSums: [] });
  });
});
