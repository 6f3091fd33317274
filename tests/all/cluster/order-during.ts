import assert from 'node:assert/strict';
import { asksForRetry, describeReply } from '../../support/customer/connection.js';
import { TestCustomer } from '../../support/customer/test-customer.js';

/**
 * Creates a test customer whose audit skips the stock, because the `work` that is passed to `orderDuring` may order the
 * same products.
 */
export function openCustomer(
  url: string | (() => string),
  {
    usesSession = true,
    whilePending = 'poll',
  }: { usesSession?: boolean; whilePending?: 'poll' | 'resend' } = {},
): Promise<TestCustomer> {
  return TestCustomer.open(url, {
    usesSession,
    whilePending,
    checksStock: false,
    answerTimeoutMs: 15_000,
    deadlineMs: 300_000,
  });
}

/**
 * Places orders one at a time before, during and after `work`. Unlike `watchDuring`, it also works with former
 * releases, and the customer can check exact balances across several steps.
 * @returns a summary with the number of confirmed orders, the longest gap between two confirmations, and the responses
 * that made the customer retry an order. Retried reads are not listed, although they also lengthen the gap.
 */
export async function orderDuring(customer: TestCustomer, work: () => Promise<unknown>): Promise<string> {
  const first = customer.deals.length;
  assert.equal((await customer.order()).status, 'CONFIRMED', 'the order before the work');
  customer.start({ pauseMs: 250 });
  try {
    await work();
  } finally {
    await customer.stop();
  }
  await customer.settle();
  assert.equal((await customer.order()).status, 'CONFIRMED', 'the order after the work');
  assert.deepEqual(customer.internalErrors, []);
  const stopSeconds = (customer.writeGapMs(first) / 1_000).toFixed(1);
  const answers = customer.deals.slice(first).flatMap((deal) => deal.answers);
  const retried = [...new Set(answers.filter(asksForRetry).map(describeReply))].join(', ');
  return `${customer.confirmed.length} orders kept, longest stop ${stopSeconds} s (orders retried after: ${retried || 'nothing'})`;
}
