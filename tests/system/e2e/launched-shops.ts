import { chmodSync } from 'node:fs';
import { afterEach, expect, jest } from '@jest/globals';
import { placeOrder } from './place-order.js';
import { isRunning, TestShop } from './shop.js';
import { Customer, plentifulProducts } from './shop-client.js';
import { waitUntil } from './wait-until.js';

const GONE_DEADLINE_MS = 20_000;
const TEST_DEADLINE_MS = 240_000;

interface LaunchedShops {
  /** Makes a shop of stage 1 with a console, which the test starts. */
  readonly create: (folderPrefix?: string) => Promise<TestShop>;
  readonly removeAll: () => Promise<void>;
}

/** Shops that a test of the launcher starts by itself; they are removed after it, failed or not. */
export function useLaunchedShops(): LaunchedShops {
  jest.setTimeout(TEST_DEADLINE_MS);
  const shops: TestShop[] = [];
  const removeAll = async (): Promise<void> => {
    for (const shop of shops.splice(0)) await shop.remove();
  };
  afterEach(removeAll);
  return {
    create: async (folderPrefix) => {
      const shop = await TestShop.create(1, { folderPrefix, hasConsole: true });
      // With a private state folder, a run as root also tests the databases' fallback location, /var/lib/tristate.
      chmodSync(shop.stateFolder, 0o700);
      shops.push(shop);
      return shop;
    },
    removeAll,
  };
}

export async function expectOpen(shop: TestShop): Promise<void> {
  const customer = await Customer.open(shop.url);
  const [product] = await plentifulProducts(customer);
  const answer = await placeOrder(customer, { items: [{ sku: product.sku, quantity: 1 }] });
  expect([answer.status, answer.text]).toEqual([201, answer.text]);
}

export async function expectGone(pids: readonly number[]): Promise<void> {
  await waitUntil(
    'the end of all processes',
    GONE_DEADLINE_MS,
    () => (pids.some(isRunning) ? undefined : true),
    () => `There are still ${pids.filter(isRunning).join(', ')}`,
  );
}
