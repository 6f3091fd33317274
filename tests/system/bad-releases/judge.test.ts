import { expect, it } from '@jest/globals';
import { judgeRepair, judgeWatch } from './judge.js';

const truthOf = (damage, complaints = {}) => ({
  damage,
  complaints,
  orders: {},
  checksum: JSON.stringify(damage),
});

it.each([
  ['exact', 0, {}],
  ['refused', 1, { balance: 5 }],
  ['partial', 1, { balance: 2 }],
  ['worse', 1, { balance: -6 }],
  ['worse', 0, { sold: 1 }],
  ['wrong-exit-code', 0, { balance: 5 }],
  ['wrong-exit-code', 1, {}],
])(
  'a repair of a balance that is off by 5 is %s with exit code %i and the rest %j',
  (result, exitCode, left) => {
    expect(judgeRepair(exitCode, truthOf({ balance: 5 }), truthOf(left))).toBe(result);
  },
);

it('a verdict that reports lost orders is wrong if the database has them', () => {
  expect(judgeWatch(1, false, truthOf({}), 66)).toBe('false-loss');
  expect(judgeWatch(1, false, truthOf({}, { 'false-confirmation': 66 }), 66)).toBe('found');
});

it.each([
  ['found', 1, false, { 'status-500': 1 }],
  ['missed', 0, false, { 'status-500': 1 }],
  ['undecided', 2, false, { 'status-500': 1 }],
  ['dormant', 0, false, {}],
  ['passed', 0, true, {}],
  ['false-alarm', 1, true, {}],
])('a verdict is %s with exit code %i', (result, exitCode, isHarmless, complaints) => {
  expect(judgeWatch(exitCode, isHarmless, truthOf({}, complaints))).toBe(result);
});
