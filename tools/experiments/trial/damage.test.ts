import { expect, test } from '@jest/globals';
import { newReportForTest, newTrialForTest } from '../report-for-test.js';
import { assessDamage } from './damage.js';

const verdictOf = (found) => ({ ok: false, laws: [{ name: 'rule', ok: false, expected: '0', ...found }] });
const unpaid = (...gids) => ({ actual: `${gids.length} exceptions`, gids, orders: gids.length });

async function assess(before, after) {
  const { invariants } = await assessDamage(
    { invariants: async () => verdictOf(after) },
    undefined,
    verdictOf(before),
  );
  const file = 'question: q\nvariants: { a: }\nexpect: [{ invariants: hold }]';
  return {
    ...invariants,
    verdict: newReportForTest(file, { a: [newTrialForTest({}, { invariants })] }).verdict,
  };
}

test('counts earlier damage apart, and fails only for new damage', async () => {
  const common = { ok: false, earlier: { broken: ['rule'], damagedOrders: 2 } };
  expect(await assess(unpaid('a', 'b'), unpaid('a', 'b'))).toMatchObject({
    ...common,
    damagedOrders: 0,
    verdict: 'holds',
  });
  expect(await assess(unpaid('a', 'b'), unpaid('c'))).toMatchObject({
    ...common,
    damagedOrders: 1,
    verdict: 'fails',
  });
});

test.each([
  ['-5', '-9'],
  ['not for MUG-1 (off by 2)', 'not for MUG-1 (off by 3)'],
  ['not for 1 of them', 'not for 2 of them'],
  ['1 exceptions: a is off by -5', '1 exceptions: a is off by -8'],
])('sees that "%s" has grown to "%s"', async (actual, grown) => {
  expect((await assess({ actual }, { actual })).verdict).toBe('holds');
  expect((await assess({ actual }, { actual: grown })).verdict).toBe('fails');
});
