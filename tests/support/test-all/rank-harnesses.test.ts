import { expect, it } from '@jest/globals';
import type { Harness } from './harnesses.js';
import { rankHarnesses } from './rank-harnesses.js';
import type { Attempt } from './results.js';

const dayMs = 86_400_000;
const nowMs = 100 * dayMs;
const changes: Record<string, string[]> = { old: ['b/file.ts'], present: ['a/uncommitted.ts'] };

const fixed = (name: string): Harness => ({ name, minutes: 5, command: [], code: [`${name}/`] });
const seeded = (name: string): Harness => ({ ...fixed(name), withSeed: () => ({}) });
const ran = (unit: string, daysAgo: number, others: Partial<Attempt> = {}): Attempt => ({
  unit,
  commit: 'old',
  outcome: 'passed',
  startedAtMs: nowMs - daysAgo * dayMs,
  durationMs: 120_000,
  log: '',
  ...others,
});
const rank = (harnesses: Harness[], ...attempts: Attempt[]) =>
  rankHarnesses(harnesses, { attempts, commit: 'present', nowMs, changesSince: (commit) => changes[commit] });
const order = (...args: Parameters<typeof rank>) => rank(...args).map(({ harness }) => harness.name);

it('begins with the harnesses that have never run, and continues with the longest wait', () => {
  const harnesses = ['a', 'c', 'e', 'd'].map(fixed);
  expect(order(harnesses, ran('a', 9), ran('c', 2), ran('a', 1))).toEqual(['e', 'd', 'c', 'a']);
});

it('prefers a harness whose code has changed, until another has waited four times as long', () => {
  expect(order(['a', 'b'].map(fixed), ran('a', 3), ran('b', 1))).toEqual(['b', 'a']);
  expect(order(['b', 'a'].map(fixed), ran('a', 5), ran('b', 1))).toEqual(['a', 'b']);
});

it('takes the code as changed after an unknown commit, and as unchanged on the present commit', () => {
  expect(rank([seeded('a')], ran('a', 1, { commit: 'rebased' }))).toMatchObject([{ hasChanged: true }]);
  expect(rank([seeded('a')], ran('a', 1, { commit: 'present' }))).toMatchObject([{ hasChanged: false }]);
});

it('repeats a pass on the present commit only with a new seed', () => {
  const commit = 'present';
  const attempts = [
    ran('a', 3, { commit }),
    ran('b', 2, { commit }),
    ran('c', 1, { commit, outcome: 'failed' }),
  ];
  expect(order([fixed('a'), seeded('b'), fixed('c')], ...attempts)).toEqual(['c', 'b']);
});

it('begins with a failed harness, until its failed seed has passed', () => {
  const harnesses = [fixed('c'), seeded('a')];
  const attempts = [ran('a', 3, { outcome: 'failed', seed: 7 }), ran('a', 2, { seed: 8 })];
  expect(order(harnesses, ...attempts)).toEqual(['a', 'c']);
  expect(order(harnesses, ...attempts, ran('a', 1, { seed: 7 }))).toEqual(['c', 'a']);
});

it('does not count an interrupted attempt as a turn', () => {
  const attempts = [ran('c', 3), ran('a', 2), ran('c', 1, { outcome: 'unfinished' })];
  expect(order(['a', 'c'].map(fixed), ...attempts)).toEqual(['c', 'a']);
});

it('expects the time of the last pass, because a failure can end early', () => {
  const failure = { outcome: 'failed', durationMs: 1 } as const;
  expect(rank(['a', 'c'].map(fixed), ran('a', 4), ran('a', 3, failure), ran('c', 2, failure))).toMatchObject([
    { minutes: 2, source: 'measured' },
    { minutes: 5, source: 'estimated' },
  ]);
});
