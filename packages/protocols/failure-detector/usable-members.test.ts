import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { memberStates } from './member-view.js';
import { slowStartShare } from './slow-start.js';
import { usableMembers, type Usable } from './usable-members.js';

const member = (state: Usable['state'], draining = false): Usable => ({ state, draining });
const [alive, suspect, dead, leaving, draining] = [
  member('alive'),
  member('suspect'),
  member('dead'),
  member('leaving'),
  member('alive', true),
];

describe('usable members', () => {
  test.each([
    ['exclude dead ones', [alive, suspect, dead], [alive, suspect]],
    ['exclude dead ones up to half of all', [alive, dead], [alive]],
    ['include all if more than half are dead', [alive, dead, dead], [alive, dead, dead]],
    ['include all if all are dead', [dead, dead], [dead, dead]],
    [
      'exclude leaving and drained ones, which do not count as failed',
      [alive, leaving, draining, draining],
      [alive],
    ],
    ['include leaving and drained ones if there are no others', [leaving, draining], [leaving, draining]],
    ['exclude dead ones up to half of those that stay', [leaving, dead, alive], [alive]],
  ])('%s', (_, members, usable) => expect(usableMembers(members, 0.5)).toEqual(usable));

  test('are never empty, and at least the minimal share of the members that stay', async () => {
    const anyMember = fc.record({ state: fc.constantFrom(...memberStates), draining: fc.boolean() });
    await fc.assert(
      fc.property(
        fc.array(anyMember, { minLength: 1 }),
        fc.double({ min: 0, max: 1, noNaN: true }),
        (members, share) => {
          const usable = usableMembers(members, share);
          const staying = members.filter((one) => one.state !== 'leaving' && !one.draining);
          expect(usable.length).toBeGreaterThan(0);
          expect(usable.length).toBeGreaterThanOrEqual(share * staying.length);
        },
      ),
    );
  });
});

test('a slow start rises in steps to a full share', () => {
  const shares = [0, 1_499, 1_500, 2_999, 3_000, 1e9].map((ageMs) => slowStartShare(ageMs, 3_000));
  expect(shares).toEqual([0.25, 0.25, 0.5, 0.5, 1, 1]);
  expect(slowStartShare(0, 0)).toBe(1);
});

describe('usable members with canaries', () => {
  const canary = (state: Usable['state']): Usable => ({ ...member(state), canaryPercent: 10 });
  test.each([
    [
      'include a canary only while it is alive',
      [alive, canary('alive'), canary('suspect')],
      [alive, canary('alive')],
    ],
    ['exclude dead canaries, however many they are', [alive, canary('dead'), canary('dead')], [alive]],
    ['are the canaries if no stable member is left', [dead, leaving, canary('alive')], [canary('alive')]],
  ])('%s', (_, members, usable) => {
    expect(usableMembers(members, 0.5)).toEqual(usable);
  });
});
