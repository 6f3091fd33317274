import { expect, test } from '@jest/globals';
import { findSides } from './sides.js';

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
