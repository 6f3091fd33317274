/** TRISTATE_SEQUENCE_SEED chooses the first seed, and TRISTATE_SEQUENCES the number of state folders. */
import { expect, it, jest } from '@jest/globals';
import { playSequence } from '../sequence.js';

jest.setTimeout(3_600_000);

const firstSeed = Number(process.env['TRISTATE_SEQUENCE_SEED'] ?? 1);
const seeds = Array.from(
  { length: Number(process.env['TRISTATE_SEQUENCES'] ?? 2) },
  (_, index) => firstSeed + index,
);

it.each(seeds)(
  'keeps every confirmed order within reach, and names its stage, in the sequence of seed %i',
  async (seed) => {
    const command = `TRISTATE_SEQUENCE_SEED=${seed} TRISTATE_SEQUENCES=1 npm test -- evolve-sequences`;
    const outline = {
      stages: [3, 4, 4, 6, 7, 7, 8, 9],
      actions: Array.from({ length: 10 }, () => undefined),
    };
    await expect(playSequence(seed, outline, command)).resolves.toBeUndefined();
  },
);
