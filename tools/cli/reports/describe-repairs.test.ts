import { expect, test } from '@jest/globals';
import { countResults, newRepairDescriber } from './describe-repairs.js';

const repairs = [
  { gid: 'a', result: 'committed', detail: 'account: debit; inventory: take' },
  { gid: 'b', result: 'refused', detail: 'Card 1 is spent. Decide it.' },
  { gid: 'c', result: 'refused', detail: 'Card 1 is spent. Decide it.' },
  { gid: 'd', result: 'refused', detail: 'Card 2 is spent. Decide it.' },
  { gid: 'e', result: 'incomplete', detail: 'Card 2 is spent. Left to undo it: debit.' },
] as const;

test('prints the explanation of a refusal once, and all that is left of an incomplete repair', () => {
  expect(repairs.flatMap(newRepairDescriber({}))).toEqual([
    'a  committed',
    '  account: debit',
    '  inventory: take',
    'b  refused: Card 1 is spent.',
    '  Decide it.',
    'c  refused: as for b',
    'd  refused: Card 2 is spent.',
    'e  incomplete: Card 2 is spent.',
    '  Left to undo it: debit.',
  ]);
});

test('counts the results of a dry run', () => {
  expect(countResults(repairs, true)).toBe('1 would be committed, 3 refused, 1 incomplete');
});
