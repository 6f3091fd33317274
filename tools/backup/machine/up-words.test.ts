import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { describeShape, joinUpWords, readUpWords, withoutPlace, withUpWords } from './up-words.js';

const recorded = { 'data/evolve.json': JSON.stringify({ data: [{ upOptions: '--stage 10' }] }) };
const words = (text) => text.split(' ');

it('reads any words back as they were recorded', async () => {
  const word = fc.oneof(
    fc.string({ unit: 'grapheme' }),
    fc.constantFrom("it's", '$(true)', 'a\nb', "\\'", '\\'),
  );
  await fc.assert(
    fc.property(fc.array(word), (all) => {
      expect(readUpWords(withUpWords(recorded, all))).toEqual(all);
    }),
    { seed: 1 },
  );
});

it('tells shops apart only by the values that place their data', () => {
  expect(describeShape(words('--stage 8 --set orders.protocol=tcc --port 9000'))).toBe('stage 8');
  expect(
    describeShape(
      words('--stage 10 --set services.shipping.database=shipping --set postgres.layout=separate'),
    ),
  ).toBe('stage 10 with postgres.layout=separate, services.shipping.database=shipping');
});

it('takes the values of the backup, and the ports of the shop', () => {
  expect(
    joinUpWords(words('--stage 8 --set a=1 --port 1'), words('--stage 10 --set b=2 --port 2 --no-console')),
  ).toEqual(words('--stage 8 --set a=1 --port 2 --no-console'));
  expect(withoutPlace(words('--stage 8 --port 1 --listen 0.0.0.0'))).toEqual(words('--stage 8 --port 1'));
});
