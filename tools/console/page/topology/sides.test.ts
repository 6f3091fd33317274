import { expect, test } from '@jest/globals';
import { findBrokenLinks, findSides } from './sides.js';

const nodes = [
  { name: 'nginx', kind: 'nginx' as const },
  ...['a', 'b', 'c', 'd'].map((name) => ({ name, kind: 'service' as const })),
];

function sidesOf(...groups: string[][]): Record<string, string> {
  const faults = groups.map((group) => ({ id: '', what: 'partition', where: '', group }));
  return Object.fromEntries(findSides(nodes, faults));
}

test('a shop without a partition has no sides', () => {
  expect(sidesOf()).toEqual({});
});

test('a partition has two sides, and nginx is on neither', () => {
  expect(sidesOf(['a', 'c'])).toEqual({ a: 'B', b: 'A', c: 'B', d: 'A' });
});

test('overlapping partitions divide the sides further', () => {
  expect(sidesOf(['a', 'b'], ['b'])).toEqual({ a: 'B', b: 'C', c: 'A', d: 'A' });
});

test.each([
  [{ verb: 'partition', group: ['a', 'b'] }, 'a-c a-d b-c b-d'],
  [{ verb: 'cut', from: ['nginx', 'c'] }, 'nginx-a a-c'],
  [{ verb: 'cut' }, 'nginx-a a-b a-c a-d'],
  [{ verb: 'delay', from: ['c'] }, ''],
])('the fault %j breaks the links "%s"', (fault, expected) => {
  const faults = [{ id: '', what: 'cut, in any wording', where: 'a', ...fault }];
  const isBroken = findBrokenLinks(findSides(nodes, faults), faults);
  const names = nodes.map(({ name }) => name);
  const pairs = names.flatMap((one, index) => names.slice(index).map((other) => [one, other] as const));
  expect(pairs.flatMap((pair) => (isBroken(...pair) ? pair.join('-') : [])).join(' ')).toBe(expected);
});
