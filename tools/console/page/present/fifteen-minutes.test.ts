import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { comparisonNames } from '#contract/console/comparison.js';
import { drawArchitecture, heightOfAll } from '#rendering/architecture/draw.js';
import { changeAt, throughputSteps } from '#rendering/matrix.js';
import { toSvgText } from '#rendering/shape.js';
import { comparedSteps, fillFigures, verdictOf } from '../stages/compared-steps.js';
import { describeStep } from '../stages/compared-texts.js';
import { slideOf, slideTexts } from '../stages/grow/slides.js';
import { fifteenMinutes } from './fifteen-minutes.js';
import { parseTalk } from './parse-talk.js';

const folder = join(import.meta.dirname, '../../../../../tools/console/page/recorded');
const read = (name) => JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8'));
const recording = { ...read('evolution'), comparisons: read('comparisons') };
const plans = JSON.parse(readFileSync(join(import.meta.dirname, '../../../../stage-plans.json'), 'utf8'));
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
  expect(fillFigures(text, { matrix, comparisons })).toBe('Always.\n40 % fail.\n2.50 × more.');
});

it('gives the half-done orders with their total, and the processes of both stages', () => {
  const { beats } = slideOf(10, 'en', recording);
  expect(beats.map(({ figure }) => figure)).toEqual([
    expect.stringMatching(/^[1-9]\d* of 120$/),
    '0 of 120',
    expect.stringMatching(/^\d+, not \d+$/),
  ]);
});

it('has the same screens and claims in both languages', () => {
  const outlineOf = (text) => text.match(/^\/.*|^(pain|gain|price)|\{.*?\}/gm);
  expect(outlineOf(zh + slideTexts.zh)).toEqual(outlineOf(en + slideTexts.en));
});

it('has at most 15 slides: a title, and among the others a slide for each stage', () => {
  const addresses = parseTalk(en).steps.map(({ address }) => address);
  expect(addresses.length).toBeLessThanOrEqual(15);
  expect(addresses[0]).toBe('/grow/title');
  expect(addresses.filter((one) => /^\/grow\/\d/.test(one))).toEqual(
    plans.map(({ number }) => `/grow/${number}`),
  );
});

it('claims only the gains and losses that were recorded', () => {
  expect(steps.filter(({ ratio }) => ratio).map(({ name }) => name)).toEqual(comparisonNames);
  const dropped = `${en}\n${slideTexts.en}`
    .split('\n')
    .filter((line) => line && !fillFigures(line, recording));
  expect(dropped).toEqual([]);
});

/** Names what a placeholder measures. Two runs of the same shop under the same condition measure the same thing. */
function subjectOf(placeholder) {
  const [kind, key] = placeholder.slice(1, -1).split(' ');
  const { before, after, condition } = recording.comparisons.find(({ name }) => name === key) ?? {};
  if (before === undefined) return `${kind} at stage ${key}`;
  const shops = kind === 'cpu' ? [before] : [before, after];
  return [condition, ...shops.map(({ stage, processes }) => `${stage}/${processes}`)].join();
}

/** Returns the different figures of each subject that has several. The matrix is a slide too. */
function findConflicts(text) {
  const cells = recording.matrix.flatMap(({ id, cells }) => cells.map(({ stage }) => `{${id} ${stage}}`));
  const figures = new Map();
  for (const placeholder of [...text.match(/\{.*?\}/g), ...cells]) {
    const subject = subjectOf(placeholder);
    figures.set(subject, new Set(figures.get(subject)).add(fillFigures(placeholder, recording)));
  }
  return [...figures.values()].filter(({ size }) => size > 1).map((different) => [...different]);
}

it('gives one figure for each thing, and takes every figure from the recordings', () => {
  const text = [en, zh, slideTexts.en, slideTexts.zh].join('\n');
  expect(findConflicts(text)).toEqual([]);
  const prose = text.replaceAll(/^[/#].*|\{.*?\}|(stage|阶段) \d+/gm, '');
  expect(prose.match(/.*\d.*/g)).toBeNull();
});

it('would notice two figures for the shop that both comparisons of stage 8 begin with', () => {
  const rerun = recording.comparisons.filter(({ after }) => after.stage === 8);
  const loads = new Set(rerun.map(({ busyPercent }) => `${busyPercent} %`));
  expect(subjectOf('{cpu shared-cluster}')).toBe(subjectOf('{cpu own-clusters}'));
  expect(findConflicts('{cpu shared-cluster} {cpu own-clusters}')).toEqual(
    loads.size > 1 ? [[...loads]] : [],
  );
});

it.each(plans.slice(1))('marks the pain and the gain of stage $number in the picture', (plan) => {
  const texts = { title: '', visitors: '', machine: '' };
  for (const language of ['en', 'zh']) {
    const { beats, pain, gain } = slideOf(plan.number, language, recording);
    expect(beats.map(({ kind }) => kind)).toEqual(['pain', 'gain', 'price']);
    for (const [drawn, callout] of [
      [plans[plan.number - 2], pain],
      [plan, gain],
    ]) {
      const options = { direction: 'across', minHeight: heightOfAll(plans), callout, texts };
      const svg = toSvgText(drawArchitecture(drawn, options));
      expect(svg).toContain(`>${callout.label}<`);
      expect(svg.split(`class="part ${callout.kind}"`)).toHaveLength(callout.parts.length + 1);
    }
  }
});

it('marks as overloaded the part that was the measured bottleneck', () => {
  const slides = plans.map(({ number }) => slideOf(number, 'en', recording));
  const overloaded = slides.filter(({ pain }) => pain?.kind === 'overloaded');
  const bottleneckOf = ({ sources }) => {
    const name = comparisonNames.find((one) => sources.includes(one));
    return read(`../../../../bench/results/step-${name}`).comparison.before.bottleneck;
  };
  expect(overloaded).toHaveLength(5);
  expect(overloaded.map(({ pain }) => pain.parts[0].split(' ')[0])).toEqual(overloaded.map(bottleneckOf));
});

it('claims only the cures and prices that the matrix has', () => {
  const changes = steps.flatMap(({ row, sides }) => (row ? changeAt(row, sides[1].stage) : []));
  expect(changes).toEqual(['cured', 'cured', 'cured', 'cured']);
  const ratios = throughputSteps.map((step) => steps.find(({ name }) => name === step).ratio);
  expect(ratios.map(verdictOf)).toEqual(['gain', 'gain']);
  expect(recording.stages[9].processes).toBeGreaterThan(recording.stages[8].processes);
  expect(figureOf('latency', 9)).toBeGreaterThan(figureOf('latency', 8));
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
