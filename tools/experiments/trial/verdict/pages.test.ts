import { expect, test } from '@jest/globals';
import { findPageError } from './pages.js';

test.each([
  ['the second page', true, 'cd', 2, 5],
  ['the last page', true, 'e', 3, 5],
  ['the page after the end', true, '', 4, 5],
  ['a page that an added item has moved', true, 'bc', 2, 6],
  ['a page with an added item', true, 'cx', 2, 6],
  ['the first page instead of the second', false, 'ab', 2, 5],
  ['an offset that is too large', false, 'de', 2, 5],
  ['a reversed page', false, 'dc', 2, 5],
  ['a skipped item', false, 'ac', 1, 5],
  ['a foreign item', false, 'ax', 1, 5],
  ['a total that counts only the page', false, 'ab', 1, 2],
  ['a total that is too large', false, 'e', 3, 6],
])('of the list a to e, %s is right: %s', (_, isRight, keys, page, total) => {
  const error = findPageError({ keys: keys.split(''), page, pageSize: 2, total }, 'abcde'.split(''));
  expect(error === undefined).toBe(isRight);
});
