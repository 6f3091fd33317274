import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ladderWords } from '#pictures/ladder.js';
import { fillNotes } from './fill-notes.js';
import { measuredSteps } from './measured-steps.js';

const cellOf = (stage, median, variant?) => ({
  stage,
  variant,
  cores: 3,
  rates: [median, median],
  rate: { min: median, median, max: median },
  doubts: [],
});
const text = 'Always.\n{sale no-batching}, then {sale 10}.\n{no sale no-batching}Mixed.\n{rush 6} fail.';

it('fills in the recorded figures, and drops the lines for a recording without them', () => {
  const sale = { cells: [cellOf(10, 200)], variants: [cellOf(10, 50, 'no-batching')] };
  const matrix = [{ id: 'rush', unit: 'percent', cells: [{ stage: 6, value: 40, rating: 'bad' }] }];
  expect(fillNotes(text, { sale, matrix }, ladderWords)).toBe(
    'Always.\n50/s, then 200/s (+300 %).\n40 % fail.',
  );
});

it('claims nothing about a figure that the recording lacks', () => {
  expect(fillNotes(text, { sale: { cells: [cellOf(10, 200)] } }, ladderWords)).toBe('Always.\nMixed.');
});

it('quotes the same figures in both languages, and leaves no placeholder with the shipped recording', () => {
  const placeholdersOf = (notes) => notes.split('\n').map((line) => line.match(/\{.*?\}/g)?.sort());
  expect(placeholdersOf(measuredSteps.zh)).toEqual(placeholdersOf(measuredSteps.en));
  const file = join(import.meta.dirname, '../../../../../tools/console/page/recorded/evolution.json');
  expect(fillNotes(measuredSteps.en, JSON.parse(readFileSync(file, 'utf8')), ladderWords)).not.toContain('{');
});
