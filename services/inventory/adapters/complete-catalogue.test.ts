import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { completeCatalogue } from './complete-catalogue.js';

const logger = pino({ level: 'silent' });

test('the start waits until an interrupted fill is complete', async () => {
  const outcomes = ['timeout', 'no primary', 'complete'];
  const fill = async () => {
    const outcome = outcomes.shift();
    if (outcome !== 'complete') throw new Error(outcome);
  };
  await completeCatalogue(fill, { run: async () => [] }, logger);
  expect(outcomes).toEqual([]);
});

test('an instance starts on a database that evolve has blocked', async () => {
  const fill = () => Promise.reject(new Error('products is read-only'));
  await expect(completeCatalogue(fill, { run: async () => [{}] }, logger)).resolves.toBeUndefined();
});
