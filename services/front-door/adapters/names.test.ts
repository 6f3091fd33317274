import { expect, it } from '@jest/globals';
import { Names } from './names.js';

it('keeps the last address while a look-up hangs, and uses its late answer', async () => {
  const answers: ((address: string) => void)[] = [];
  const names = new Names(() => new Promise((resolve) => answers.push((address) => resolve([{ address }]))));
  const first = names.resolve('order-1:8080');
  answers[0]?.('127.0.0.2');
  expect(await first).toEqual(['127.0.0.2:8080']);
  expect(await names.resolve('order-1:8080')).toEqual(['127.0.0.2:8080']);
  expect(await names.resolve('order-1:8080')).toEqual(['127.0.0.2:8080']);
  expect(answers).toHaveLength(2);
  answers[1]?.('127.0.0.3');
  expect(await names.resolve('order-1:8080')).toEqual(['127.0.0.3:8080']);
});
