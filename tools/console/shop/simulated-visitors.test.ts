import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { SalesTally } from './sales-tally.js';
import { SimulatedVisitors } from './simulated-visitors.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function newVisitors(respond: () => Promise<never>) {
  const sent = { requests: 0 };
  const send = () => {
    sent.requests += 1;
    return respond();
  };
  return {
    sent,
    visitors: new SimulatedVisitors(
      { call: send },
      { of: send },
      new SalesTally(
        () => 1,
        () => undefined,
      ),
    ),
  };
}

it('has one rate for any number of pages, and ends 3 s after the last one', async () => {
  const { sent, visitors } = newVisitors(() => Promise.reject(new Error('no shop')));
  for (let page = 0; page < 5; page += 1) visitors.renew();
  await jest.advanceTimersByTimeAsync(60_000);
  expect(sent.requests).toBe(3 * 12);
  expect(jest.getTimerCount()).toBe(0);
});

it('has at most 50 requests in a shop that does not respond', async () => {
  const { sent, visitors } = newVisitors(() => new Promise(() => undefined));
  for (let second = 0; second < 10; second += 1) {
    visitors.renew();
    await jest.advanceTimersByTimeAsync(1_000);
  }
  visitors.stop();
  expect(sent.requests).toBe(50);
});
