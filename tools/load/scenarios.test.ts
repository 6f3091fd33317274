import { expect, test } from '@jest/globals';
import { defaultWeights, kindOf, toMix } from './scenarios.js';

test('every scenario has requests, and a rejected order is an expected response', () => {
  const shop = { skus: ['a-1', 'b-2'], words: ['tea & co'] };
  const kinds = toMix(defaultWeights).map((one) => kindOf(one, shop));
  expect(kinds).toHaveLength(5);
  for (const { paths } of kinds) expect(paths.length).toBeGreaterThan(0);
  expect(kinds.find(({ name }) => name === 'search')?.paths).toEqual(['/api/products?query=tea%20%26%20co']);
  expect(kinds.find(({ name }) => name === 'order')?.expected).toContain(409);
});
