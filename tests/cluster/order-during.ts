import assert from 'node:assert/strict';
import { TestCustomer, type StreamOptions } from '../customer/test-customer.js';

type Work = () => Promise<unknown>;

/** Opens a customer that does not audit the stock, because the `work` of a check may order the same products. */
export function openCustomer(url: string, deadlineMs = 300_000): Promise<TestCustomer> {
  return TestCustomer.open(url, {
    usesSession: true,
    checksStock: false,
    answerTimeoutMs: 15_000,
    deadlineMs,
  });
}

/**
 * Places orders one at a time before, during and after `work`.
 * @returns a summary with the number of confirmed orders and the longest gap between two confirmations
 */
export async function orderDuring(customer: TestCustomer, work: Work): Promise<string> {
  const first = customer.deals.length;
  assert.equal((await customer.order()).status, 'CONFIRMED', 'the order before the work');
  await streamDuring(customer, { pauseMs: 250 }, work);
  assert.equal((await customer.order()).status, 'CONFIRMED', 'the order after the work');
  assert.deepEqual(customer.internalErrors, []);
  const stopSeconds = (customer.writeGapMs(first) / 1_000).toFixed(1);
  return `${customer.confirmed.length} orders kept, longest stop ${stopSeconds} s`;
}

/**
 * Sends eight requests a second during `work`. Every fourth request is an order, and the others read the catalogue.
 *
 * @param maxFailedShare the share of requests, from 0 to 1, that may fail at the first attempt
 * @returns a summary with the numbers of failed requests and confirmed orders
 * @throws Error if a larger share fails, or if any request still fails after all retries
 */
export async function visitDuring(url: string, work: Work, maxFailedShare: number): Promise<string> {
  const customer = await openCustomer(url, 120_000);
  await streamDuring(customer, { requestsPerSecond: 8, readsPerDeal: 3 }, work);
  const { count, failures } = customer.firstAttempts;
  const figures = `${failures.length} of ${count} requests failed at first`;
  const unconfirmed = customer.deals.filter(({ status }) => status !== 'CONFIRMED').map(String);
  assert.deepEqual([...unconfirmed, ...customer.internalErrors], []);
  await customer.requireCorrectBooks();
  assert.ok(failures.length <= count * maxFailedShare, `${figures}, above ${maxFailedShare * 100} %`);
  return `${figures}, all ${customer.confirmed.length} orders are confirmed`;
}

async function streamDuring(customer: TestCustomer, options: StreamOptions, work: Work): Promise<void> {
  customer.start(options);
  try {
    await work();
  } finally {
    await customer.stop();
  }
  await customer.settle();
}
