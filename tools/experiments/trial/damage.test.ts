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
  [{ actual: '-5' }, { actual: '-9' }],
  [
    { actual: 'some', extent: 2 },
    { actual: 'more', extent: 3 },
  ],
])('sees that %j has grown to %j', async (small, grown) => {
  expect((await assess(small, small)).verdict).toBe('holds');
  expect((await assess(small, grown)).verdict).toBe('fails');
  expect((await assess(grown, small)).verdict).toBe('holds');
});

test('counts each change as new damage if the shop reports no extent', async () => {
  expect((await assess({ actual: 'some' }, { actual: 'some' })).verdict).toBe('holds');
  expect((await assess({ actual: 'some' }, { actual: 'others' })).verdict).toBe('fails');
});
