/** Plays short sequences around a restore. The search plays long sequences with new seeds: on-demand/evolve-sequences.test.ts. */
import { expect, it, jest } from '@jest/globals';
import { playSequence } from '../crash/sequence.js';

jest.setTimeout(900_000);

it.each([
  [1, { stages: [2], actions: ['backup', 'restore', 'kill'] }],
  [2, { stages: [5], actions: ['backup', 'failover', 'restore'] }],
  [3, { stages: [7], actions: ['backup', 'evolve', 'restore'] }],
])('keeps every confirmed order within reach in the short sequence of seed %i', async (seed, outline) => {
  await expect(playSequence(seed, outline, 'npm test -- samples/sequences')).resolves.toBeUndefined();
});
