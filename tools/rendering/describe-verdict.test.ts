import { expect, test } from '@jest/globals';
import { invariantNames } from '#contract/invariant-names.js';
import { listInvariants } from './describe-verdict.js';

test('sums of money are shown in euros, and other numbers as they are', () => {
  const laws = [invariantNames.money, invariantNames.stock].map((name) => ({
    name,
    ok: false,
    expected: '2400',
    actual: '4800',
  }));
  const [money, stock] = listInvariants({ ok: false, laws });
  expect(money).toContain('expected €24.00, found €48.00');
  expect(stock).toContain('expected 2400, found 4800');
});
