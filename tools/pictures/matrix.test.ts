import { expect, it } from '@jest/globals';
import { changeAt } from './matrix.js';

const cells = ['bad', 'good', 'bad'].map((rating, index) => ({ stage: 6 + index, rating }));

it.each([
  ['crash-in-order', [undefined, 'cured', 'broken']],
  ['rush', [undefined, 'cured', undefined]],
])('blames a step for a new failure, except in the rush: %s', (id, changes) => {
  expect(cells.map((_, index) => changeAt({ id, cells }, index))).toEqual(changes);
});
