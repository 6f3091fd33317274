import { expect, test } from '@jest/globals';
import { Failure } from '#client/failure.js';
import { readExperiment } from '../file/read-experiment.js';
import { Source } from '../file/source.js';
import { runTrialIn } from './run-trial.js';

test.each([
  [new Failure('Stage 10 did not start.'), 3, /failed 3 times.*stop other programs.*Stage 10 did not start/s],
  [new TypeError('a bug'), 1, /^a bug$/],
])('a set-up that ends in %s gets %d new shops', async (error, shopCount, message) => {
  const [variant] = readExperiment(new Source('x.yaml', 'question: q')).variants;
  const calls: string[] = [];
  const shops = {
    target: undefined,
    check: async () => [],
    open: () => (calls.push('open'), Promise.reject(error)),
    discard: async () => void calls.push('discard'),
  };
  await expect(
    runTrialIn(shops, variant!, { figures: [], settleMs: 0, report: () => undefined }),
  ).rejects.toThrow(message);
  expect(calls.join(' ')).toBe(Array(shopCount).fill('open').join(' discard '));
});
