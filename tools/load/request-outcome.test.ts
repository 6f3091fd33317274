import { expect, test } from '@jest/globals';
import { outcomeOfLoss, outcomeOfStatus } from './request-outcome.js';

test.each([
  [200, true, 'success'],
  // A product that does not exist, as requested.
  [404, true, 'success'],
  [404, false, 'failure'],
  [409, true, 'failure'],
  [503, false, 'failure'],
  [202, true, 'timeout'],
  [504, false, 'timeout'],
] as const)('status %s (expected: %s) is a %s', (status, isExpected, outcome) => {
  expect(outcomeOfStatus(status, isExpected)).toBe(outcome);
});

test('only a request that was sent can have an unknown outcome', () => {
  expect(outcomeOfLoss('connect')).toBe('failure');
  expect(outcomeOfLoss('not-sent')).toBe('failure');
  expect(outcomeOfLoss('lost')).toBe('timeout');
});
