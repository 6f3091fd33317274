import { expect, test } from '@jest/globals';
import { readBasket, writeBasket } from './basket-text.js';

test.each([
  ['MUG-BLU-1*2 SOLD-OUT', { 'MUG-BLU-1': 2, 'SOLD-OUT': 1 }],
  ['A*2,B*400', { A: 2, B: 9 }],
  ['A*0 B*-1 C*x *2 D*1.5', {}],
  ['', {}],
])('reads the basket "%s" of an address', (text, basket) => {
  expect(readBasket(text)).toEqual(basket);
  expect(readBasket(writeBasket({ ...basket, REMOVED: 0 }))).toEqual(basket);
});
