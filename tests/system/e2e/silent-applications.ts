import { randomUUID } from 'node:crypto';
import { afterEach, expect, it } from '@jest/globals';
import type { TestShop } from './shop.js';
import { Customer, orderSchema, plentifulProducts } from './shop-client.js';

/** After these, each instance of the order service has called each instance of the others. */
const ordersToConnect = 12;

/** Stage 9 while applications do not respond. */
export function describeSilentApplications(shop: () => TestShop): void {
  const paused = new Set<number>();
  const pause = async (...names: string[]): Promise<void> => {
    for (const name of names) {
      const pid = await shop().pidOf(name);
      process.kill(pid, 'SIGSTOP');
      paused.add(pid);
    }
  };
  const resume = (): void => {
    for (const pid of paused) process.kill(pid, 'SIGCONT');
    paused.clear();
  };
  afterEach(resume);

  it('continues with one instance of each application', async () => {
    const customer = await Customer.open(shop().url);
    const [product] = await plentifulProducts(customer);
    await pause('inventory-1', 'account-1');
    const answer = await customer.postOrder({ items: [{ sku: product.sku, quantity: 1 }] });
    expect([answer.status, answer.text]).toEqual([201, answer.text]);
  });

  it('leaves an order pending while an application does not respond, until the customer retries', async () => {
    const customer = await Customer.open(shop().url);
    const [product] = await plentifulProducts(customer);
    // Without a connection to a paused process, a call over the RPC is never sent, and the order is rejected.
    for (let order = 0; order < ordersToConnect; order += 1)
      await customer.postOrder({ items: [{ sku: product.sku, quantity: 1 }] });
    const { available } = await customer.product(product.sku, 'strong');
    const balance = await customer.balanceMinor();
    const order = { items: [{ sku: product.sku, quantity: 3 }] };
    const key = randomUUID();

    await pause('account-1', 'account-2');
    const silent = await customer.postOrder(order, key);
    expect([silent.status, silent.text]).toEqual([202, silent.text]);
    expect(orderSchema.parse(silent.body)).toMatchObject({ status: 'PENDING', protocol: 'best-effort' });
    // The stock is reserved for an order with an unknown payment.
    expect(await customer.product(product.sku, 'strong')).toMatchObject({ available: available - 3 });

    resume();
    const asked = await customer.postOrder(order, key);
    expect([asked.status, asked.text]).toEqual([201, asked.text]);
    const { id, totalMinor } = orderSchema.parse(asked.body);
    expect(id).toBe(orderSchema.parse(silent.body).id);
    expect(await customer.product(product.sku, 'strong')).toMatchObject({ available: available - 3 });
    expect(await customer.balanceMinor()).toBe(balance - (totalMinor ?? 0));
    expect(await shop().verify()).toMatchObject({ ok: true });
  });
}
