import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { WeightedTurns } from './weighted-turns.js';

const addresses = ['a', 'b', 'c', 'd'];

function turns(count: number, weights: readonly number[]): string {
  const rule = new WeightedTurns();
  return Array.from({ length: count }, () => addresses[rule.next(addresses, weights)]).join('');
}

test('the weights 5, 1, 1 give the same sequence as in nginx', () => {
  expect(turns(7, [5, 1, 1])).toBe('aabacaa');
});

test('a complete round contains each address as often as its weight', async () => {
  const weight = fc.integer({ min: 1, max: 40 });
  await fc.assert(
    fc.property(fc.tuple(weight, weight, weight, weight), (weights) => {
      const sum = weights.reduce((left, right) => left + right);
      const round = turns(sum, weights);
      weights.forEach((expected, index) => {
        expect([...round].filter((address) => address === addresses[index])).toHaveLength(expected);
      });
    }),
  );
});

test('an address without weight is never chosen', () => {
  expect(turns(4, [0, 1, 0, 1])).toBe('bdbd');
  expect(new WeightedTurns().next(addresses, [0, 0, 0, 0])).toBe(-1);
  expect(new WeightedTurns().next([], [])).toBe(-1);
});
