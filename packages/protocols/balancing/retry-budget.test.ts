import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { maxSaved, RetryBudget } from './retry-budget.js';

test('in an outage, at most a tenth of the requests is retried', async () => {
  const before = fc.integer({ min: 0, max: 5_000 });
  const outage = fc.integer({ min: 1_000, max: 20_000 });
  await fc.assert(
    fc.property(before, outage, (healthy, failing) => {
      const budget = new RetryBudget();
      for (let request = 0; request < healthy; request += 1) budget.earn();
      let retries = 0;
      for (let request = 0; request < failing; request += 1) {
        budget.earn();
        if (budget.spend()) retries += 1;
      }
      expect(retries).toBeLessThanOrEqual(failing * 0.1);
    }),
    { numRuns: 50 },
  );
});

test('after normal traffic, the budget allows a burst of retries', () => {
  const budget = new RetryBudget();
  for (let request = 0; request < 1_000; request += 1) budget.earn();
  const retried = Array.from({ length: maxSaved + 5 }, () => budget.spend()).filter(Boolean);
  expect(retried).toHaveLength(maxSaved);
});

test('nothing is retried before the first request', () => {
  const budget = new RetryBudget();
  expect(budget.isSpent).toBe(true);
  expect(budget.spend()).toBe(false);
});
