import { expect, it } from '@jest/globals';
import { splitList, toHalfWidth } from './half-width.js';

it.each([
  ['１０％', '10%'],
  ['０．２', '0.2'],
  ['0。2', '0.2'],
  ['ｏｒｄｅｒ＝３', 'order=3'],
  ['10²', '10²'],
  ['茶。', '茶。'],
])('%s is read as %s', (typed, plain) => {
  expect(toHalfWidth(typed)).toBe(plain);
});

it('splits a list at each kind of comma', () => {
  expect(splitList('1, 4，8、10')).toEqual(['1', '4', '8', '10']);
});
