import { describe, expect, it } from '@jest/globals';
import { describeConsole } from '../console/describe-console.js';
import { bestEffortShop, describeContract } from './contract.js';
import { expectProblem } from './expect-problem.js';
import { useTracedShop } from './tracing.js';
import { ShopClient } from './shop-client.js';
import { describeSilentApplications } from './silent-applications.js';

describe('stage 9, applications that call each other over REST', () => {
  const shop = useTracedShop(9);
  describeContract(() => bestEffortShop(shop()));
  describeConsole(shop, { theme: 'dark', language: 'zh', cause: 'pause' });

  describeSilentApplications(shop);

  it.each([
    ['/api/products/NO-SUCH-SKU', /^inventory-[12]$/],
    ['/api/accounts/00000000-0000-7000-8000-000000000000', /^account-[12]$/],
    ['/api/orders', /^order-[12]$/],
    ['/control/topology', /^order-[12]$/],
  ])('serves %s from its application', async (path, name) => {
    const { headers } = await new ShopClient(shop().url).get(path);
    expect(headers.get('x-served-by')).toMatch(name);
  });

  it('does not expose internal routes at the front door', async () => {
    const { url, adminToken } = shop();
    const path = '/internal/books/account';
    expectProblem(await new ShopClient(url, adminToken).get(path), 404, 'not-found');
  });
});
