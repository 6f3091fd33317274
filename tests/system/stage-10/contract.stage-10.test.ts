import { describe, expect, it } from '@jest/globals';
import { describeConsole } from '../console/describe-console.js';
import { describeHalfDoneOrder } from '../console/describe-half-done-order.js';
import { useShopCounter } from '../console/shop-counter.js';
import { describeAnyText } from '../e2e/any-text.js';
import { describeBadRequests } from '../e2e/bad-requests.js';
import { describeConsistency } from '../e2e/consistency.js';
import { asAsked, describeContract, everyProtocol, type Shop } from '../e2e/contract.js';
import { placeOrder } from '../e2e/place-order.js';
import { useShop } from '../e2e/shop.js';
import { describeSettings } from '../e2e/settings.js';
import { Customer, plentifulProducts, ShopClient } from '../e2e/shop-client.js';
import { describeOpenPorts } from '../e2e/open-ports.js';

describe('stage 10, services', () => {
  const shop = useShop(10);
  describe('bad requests', () => describeBadRequests(shop));
  const contractShop = (): Shop => ({
    url: shop().url,
    adminToken: shop().adminToken,
    reportedProtocol: asAsked,
  });
  describeContract(contractShop, { protocols: everyProtocol });

  describeConsole(shop, { theme: 'dark', language: 'zh', cause: 'lost-response', hasBalancing: true });
  describeOpenPorts(shop);
  describeSettings(shop);
  describeConsistency(shop);

  // After all tests that check invariants, since nothing repairs what it breaks.
  it('violates an invariant with an order without a protocol, and verify names the invariant', async () => {
    const [product] = await plentifulProducts(new ShopClient(shop().url));
    const customer = await Customer.ofOperator(shop(), product.priceMinor - 1);
    const answer = await placeOrder(customer, {
      items: [{ sku: product.sku, quantity: 1 }],
      protocol: 'none',
    });
    expect(answer.status).toBe(409);
    expect(answer.body).toMatchObject({ code: 'insufficient-funds' });

    const { ok, laws } = await shop().verify('--wait', '1');
    expect(ok).toBe(false);
    expect(laws.filter((invariant) => !invariant.ok).map((invariant) => invariant.name)).toEqual([
      expect.stringMatching(/stock|item|sku/i),
    ]);
  });

  describeAnyText(shop);
  describe('the card of a half-done order', () => describeHalfDoneOrder(useShopCounter(shop)));
});
