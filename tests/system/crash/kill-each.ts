import { afterEach, beforeAll, expect, it } from '@jest/globals';
import type { ShopStatus } from '#launcher/shop/inspect-shop.js';
import { checkHistory } from '../../support/customer/check-history.js';
import { competingOrders, watchful, type Plan } from '../../support/customer/plan.js';
import { TestCustomer } from '../../support/customer/test-customer.js';
import type { TestShop } from '../e2e/shop.js';
import { listProducts, ShopClient } from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import { NoEffectPromises } from './no-effect-promises.js';

const ORDERS_PER_ACCOUNT = 10;
const RESTART_DEADLINE_MS = 60_000;

/**
 * Kills each process in turn while orders come in, and shows that no order is lost, half done or done twice:
 * every one becomes final, the same key tells how, the balances fit, and the invariants hold.
 *
 * @param changes to the customer's plan. Each of its accounts has one order in flight.
 * @returns the customers of the tests that have run
 */
export function describeKills(
  shop: () => TestShop,
  victims: readonly string[],
  changes: Partial<Plan> = {},
): readonly TestCustomer[] {
  const plan = { ...competingOrders, ...watchful, ...changes };
  const orders = ORDERS_PER_ACCOUNT * plan.balances.length;
  const customers: TestCustomer[] = [];
  let skus: string[];
  /** Requests to all routes that write, while the primary is lost. */
  let writes: NoEffectPromises | undefined;

  afterEach(async () => {
    await writes?.stop();
    writes = undefined;
  });

  beforeAll(async () => {
    const products = await listProducts(new ShopClient(shop().url));
    skus = products.filter(({ available }) => available > orders * 20).map(({ sku }) => sku);
  });

  it.each(victims)('%s', async (victim) => {
    const customer = await TestCustomer.open(shop().url, { skus, ...plan });
    customers.push(customer);
    const { name, pid } = await find(victim);
    if (victim === 'the primary')
      writes = await NoEffectPromises.start(shop().url, shop().adminToken, skus.at(-1) ?? '');

    await customer.place(orders, (placed) => {
      if (placed === Math.floor(orders / 4)) process.kill(pid, 'SIGKILL');
    });

    await waitUntil(`a new ${name}`, RESTART_DEADLINE_MS, async () => {
      const { processes } = await shop().status();
      const back = processes.find((entry) => entry.name === name && entry.state === 'ready');
      if (back === undefined || back.pid === pid) return undefined;
      // Another one is the primary now.
      return victim !== 'the primary' || back.role?.startsWith('replica') === true ? true : undefined;
    });
    await writes?.stop();
    expect((await writes?.check())?.violations ?? []).toEqual([]);
    expect((await checkHistory(customer)).findings).toEqual([]);
    expect(customer.confirmed.length).toBeGreaterThan(0);
    expect((await shop().verify()).laws.filter((invariant) => !invariant.ok)).toEqual([]);
  });

  async function find(victim: string): Promise<ShopStatus['processes'][number]> {
    const { processes } = await shop().status();
    const found = processes.find(({ name, role }) => {
      if (victim === 'the primary') return role === 'primary';
      if (victim === 'a replica') return role?.startsWith('replica');
      return name === victim;
    });
    if (found === undefined) throw new Error(`${victim} does not run: ${JSON.stringify(processes)}`);
    return found;
  }

  return customers;
}
