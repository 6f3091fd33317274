import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { comparisonNames } from '#contract/console/comparison.js';
import { changeAt } from '#pictures/matrix.js';
import { comparedSteps, verdictOf } from '../stages/compared-steps.js';
import { describeStep } from '../stages/compared-texts.js';
import { fifteenMinutes } from './fifteen-minutes.js';
import { fillNotes } from './fill-notes.js';
import { parseTalk } from './parse-talk.js';

const folder = join(import.meta.dirname, '../../../../../tools/console/page/recorded');
const read = (name) => JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8'));
const recording = { ...read('evolution'), comparisons: read('comparisons') };
const steps = comparedSteps(recording);
const [en, zh] = fifteenMinutes;
const figureOf = (row, stage) => recording.matrix.find(({ id }) => id === row).cells[stage - 1].value;

it.each([
  [2, 9, 9, 'gain'],
  [2, 8, 9, 'same'],
  [2, 17, 19, 'gain'],
  [2, 16, 19, 'same'],
  [0.5, 17, 19, 'loss'],
  [0.5, 16, 19, 'same'],
  [0.5, 2, 3, 'same'],
  [1.05, 19, 19, 'same'],
  [0.95, 19, 19, 'same'],
])('judges a median of %d, with which %i of %i turns agree, as %s', (median, agreeing, turns, verdict) => {
  expect(verdictOf({ median, agreeing, turns })).toBe(verdict);
});

it('fills in recorded figures, and drops a line whose figure is missing or contradicts the line', () => {
  const matrix = [{ id: 'hangs', unit: 'percent', cells: [{ stage: 6, value: 40, rating: 'bad' }] }];
  const text = 'Always.\n{hangs 7} fail.\n{hangs 6} fail.\n{loss instances} less.\n{gain instances} more.';
  const comparisons = [{ name: 'instances', ratio: { min: 2, median: 2.5, max: 3 } }];
  expect(fillNotes(text, { matrix, comparisons })).toBe('Always.\n40 % fail.\n2.50 more.');
});

it('has the same screens and claims in both languages', () => {
  const outlineOf = (text) => text.match(/^\/.*|\{.*?\}/gm);
  expect(outlineOf(zh)).toEqual(outlineOf(en));
});

it('shows every comparison, and claims the gain or loss that was recorded', () => {
  const slides = parseTalk(en).steps.filter(({ address }) => address.includes('compare='));
  expect(slides.map(({ address }) => address.split('=')[1])).toEqual(steps.map(({ name }) => name));
  expect(steps.filter(({ ratio }) => ratio).map(({ name }) => name)).toEqual(comparisonNames);
  for (const [index, { name, ratio, sides }] of steps.entries())
    expect(slides[index].notes).toContain(
      ratio ? `{${verdictOf(ratio)} ${name}}` : `{${name} ${sides[1].stage}}`,
    );
  // Only the lines for a verdict that was not recorded may be dropped.
  const claims = steps.flatMap(({ name, ratio }) => (ratio ? `{${verdictOf(ratio)} ${name}}` : []));
  for (const line of en.split('\n').filter(Boolean)) {
    const [claim] = /\{(gain|loss|same) .*?\}/.exec(line) ?? [];
    expect([line, fillNotes(line, recording) !== '']).toEqual([line, !claim || claims.includes(claim)]);
  }
});

it('claims only the cures and prices that the matrix has', () => {
  const changes = steps.flatMap(({ row, sides }) => (row ? changeAt(row, sides[1].stage - 1) : []));
  expect(changes).toEqual(['cured', 'cured', 'cured']);
  expect(figureOf('searches', 6)).toBeLessThan(figureOf('searches', 5));
  expect(figureOf('latency', 9)).toBeGreaterThan(figureOf('latency', 8));
});

it('rightly calls a lone order slower at stage 10 than on one large machine', () => {
  const [single, services] = steps.find(({ name }) => name === 'large-machine').sides;
  expect(services.loneMs).toBeGreaterThan(single.loneMs);
});

it('omits a comparison of the matrix if one of its stages was not recorded', () => {
  const matrix = [{ id: 'instance-dies', cells: [{ stage: 4, value: 0 }] }];
  expect(comparedSteps({ matrix }).filter(({ row }) => row)).toEqual([]);
});

it.each(steps)('describes $name in both languages, with the numbers of its recorded condition', (step) => {
  const [english, chinese] = [describeStep(step, 'en'), describeStep(step, 'zh')];
  const numbersOf = (text = '') => text.match(/[\d.,]*\d|#/g);
  expect([...english, ...chinese].filter(Boolean)).toHaveLength(10);
  expect(chinese[4]).toMatch(/\p{Script=Han}/u);
  expect([english[4], chinese[4]].map((text) => numbersOf(text))).toEqual(
    Array(2).fill(numbersOf(step.condition)),
  );
});
