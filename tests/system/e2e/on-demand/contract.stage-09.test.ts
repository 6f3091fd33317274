import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { describeConsole } from '../../console/describe-console.js';
import { runsAll } from '../../../support/run/runs-all.js';
import { bestEffortShop, describeContract } from '../contract.js';
import { expectProblem } from '../expect-problem.js';
import { useShop } from '../shop.js';
import { ShopClient } from '../shop-client.js';
import { describeSilentApplications } from '../silent-applications.js';

describe('stage 9, applications that call each other over REST', () => {
  const shop = useShop(9);
  describeContract(() => bestEffortShop(shop()));
  describeConsole(shop, { theme: 'light', language: 'zh', cause: 'pause', hasScreens: runsAll });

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

  it('lets a service be paused with its own key, and not with another key or the hash that it holds', async () => {
    const { port } = (await shop().status()).processes.find(({ name }) => name === 'order-1') ?? {};
    const pauseWith = async (file: string): Promise<number> => {
      const key = readFileSync(join(shop().stateFolder, 'secrets', file), 'utf8').trim();
      const body = { act: 'pause', forMs: 1 };
      return (await new ShopClient(`http://127.0.0.1:${port}`, key).call('POST', '/self', { body })).status;
    };
    expect(await pauseWith('order/service-key')).toBe(202);
    expect(await pauseWith('account/service-key')).toBe(403);
    expect(await pauseWith('order/admin-token-hash')).toBe(403);
  });

  it('does not expose internal routes at the front door', async () => {
    const { url, adminToken } = shop();
    const path = '/internal/books/account';
    expectProblem(await new ShopClient(url, adminToken).get(path), 404, 'not-found');
  });
});
