import { expect, it } from '@jest/globals';
import { retrySetUp } from './retry-set-up.js';

it('repeats a step of the start that has failed', async () => {
  let attempts = 0;
  await retrySetUp(() => (++attempts === 1 ? Promise.reject(new Error('timeout')) : Promise.resolve()));
  expect(attempts).toBe(2);
});

it('ends with the last error and advice', async () => {
  const failing = retrySetUp(() => Promise.reject(new Error('timeout expired')), 0);
  await expect(failing).rejects.toThrow(/^timeout expired\nIf the machine is busy/);
});

it('does not wait for a full disk, nor blame a busy machine', async () => {
  let attempts = 0;
  const failing = retrySetUp(() => {
    attempts++;
    return Promise.reject(Object.assign(new Error('could not write to file'), { code: '53100' }));
  });
  await expect(failing).rejects.toThrow(/^PostgreSQL could not write to file\nThe disk is full/);
  expect(attempts).toBe(1);
});
