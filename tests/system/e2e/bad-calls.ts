import { execFileSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { anyConversation, sendAll } from '#rpc/garbage-for-test.js';
import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { placeOrder } from './place-order.js';
import { Customer, plentifulProducts, ShopClient } from './shop-client.js';
import type { TestShop } from './shop.js';

const conversations = 200;
const silentPeers = 200;
const maxGrowthMiB = 100;

/** Peers without a key at the ports for the calls between services. */
export function describeBadCalls(shop: () => TestShop): void {
  const portOf = async (name: string): Promise<number> => {
    const control = new ControlClient(new FrontDoorClient(shop().url), shop().adminToken);
    const { processes } = await control.topology();
    const address = processes.find((process) => process.name === name)?.rpcAddress ?? '';
    return Number(address.slice(address.lastIndexOf(':') + 1));
  };

  describe.each(['account-1', 'coordinator-1'])('%s', (name) => {
    it('serves the shop while strangers send garbage, and announce long messages', async () => {
      const pid = await shop().pidOf(name);
      const port = await portOf(name);
      const before = memoryMiB(pid);
      for (const chunks of await fc.sample(anyConversation('guessed'), { numRuns: conversations, seed: 1 }))
        await sendAll(port, chunks);
      // 4 MiB each, of which nearly all arrive.
      const long = [Buffer.from([0, 0x3f, 0xff, 0xff]), Buffer.alloc(4_000_000)];
      await Promise.all(Array.from({ length: silentPeers }, () => sendAll(port, long)));
      expect(memoryMiB(pid) - before).toBeLessThan(maxGrowthMiB);

      const customer = await Customer.open(shop().url);
      const [product] = await plentifulProducts(new ShopClient(shop().url));
      const order = { items: [{ sku: product.sku, quantity: 1 }] };
      expect((await placeOrder(customer, order)).status).toBe(201);
      expect(await shop().pidOf(name)).toBe(pid);
    });
  });
}

function memoryMiB(pid: number): number {
  return Number(execFileSync('ps', ['-o', 'rss=', '-p', String(pid)], { encoding: 'utf8' })) / 1024;
}
