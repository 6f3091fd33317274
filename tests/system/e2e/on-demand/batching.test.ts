import { describe, expect, it } from '@jest/globals';
import { correctBooks } from '../../../support/customer/customer-audit.js';
import { allDeals } from '../../../support/customer/plan.js';
import { TestCustomer } from '../../../support/customer/test-customer.js';
import { patient, tristate, useShop } from '../shop.js';

describe('orders.batching', () => {
  const settings = [...patient, 'overload.enabled=false', 'orders.batching=false'];
  const shop = useShop(10, { settings });

  /** Returns a function that sums the series of all services whose name and labels match a pattern. */
  async function readMetrics() {
    const services = (await shop().status()).processes.filter(({ kind }) => kind === 'service');
    const pages = await Promise.all(
      services.map(async ({ port }) => (await fetch(`http://127.0.0.1:${port}/metrics`)).text()),
    );
    const lines = pages.join('\n').split('\n');
    return (series: RegExp) =>
      lines
        .filter((line) => series.test(line))
        .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }

  it('switches batches off for orders and transfers, and on again in a restart with the same data', async () => {
    const customer = await TestCustomer.open(shop().url, { ...allDeals, adminToken: shop().adminToken });
    await customer.place(64);
    const orders = (await customer.settle()).filter(({ kind }) => kind === 'order');
    const off = await readMetrics();
    expect(orders).toHaveLength(32);
    expect(off(/^sql_statement_duration_seconds_count.*"order-insert(-annotated)?"/)).toBeGreaterThanOrEqual(
      32,
    );
    expect(off(/^transaction_log_records_total/)).toBeGreaterThan(64);
    expect(off(/^transaction_log_writes_total/)).toBe(off(/^transaction_log_records_total/));

    expect(await tristate(['down', '--state', shop().stateFolder])).toMatchObject({ exitCode: 0 });
    settings.splice(-1, 1, 'orders.batching=true');
    await shop().start();
    await customer.place(64);
    await customer.settle();
    const on = await readMetrics();
    expect(on(/^transaction_log_writes_total/)).toBeLessThan(on(/^transaction_log_records_total/));
    expect(await customer.audit()).toEqual(correctBooks);
  });
});
