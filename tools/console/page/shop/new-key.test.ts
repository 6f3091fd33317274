import { expect, test } from '@jest/globals';
import { placeOrderSchema } from '#contract/console/shop.js';
import { newKey } from './new-key.js';

test('a key is accepted by the console, and differs from all others', () => {
  const keys = Array.from({ length: 1_000 }, newKey);
  for (const key of keys) expect(placeOrderSchema.shape.key.safeParse(key).success).toBe(true);
  expect(new Set(keys).size).toBe(keys.length);
});
