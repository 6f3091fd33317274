import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { comparisonNames } from '#contract/console/comparison.js';
import { shopValues } from '#launcher/servers/shop-values.js';
import { readResult } from '../report/results-folder.js';
import { comparisonsFile, renderComparisons, stepReport } from '../report/step-report.js';
import { compare } from './step-bench.js';
import { steps } from './steps.js';

const usual = { perSecond: 1, failed: 0, unconfirmed: 0, bottleneck: 'postgres', method: 'cgroup' };
const shopOf = (...runs) => ({ stage: 4, runs: runs.map((run) => ({ ...usual, ...run })) });
const withRates = (...rates) => shopOf(...rates.map((perSecond) => ({ perSecond })));

test('the ratio is taken within each alternation, and not between the medians', () => {
  expect(compare(withRates(100, 200, 400), withRates(200, 100, 1_000)).ratio).toEqual({
    median: 2,
    min: 0.5,
    max: 2.5,
    turns: 3,
    agreeing: 2,
  });
});

test('a shop that answered nothing gives an error instead of an infinite gain', () => {
  expect(() => compare(withRates(5, 0, 5), withRates(9, 9, 9))).toThrow('Stage 4 answered nothing');
});

test('unconfirmed orders count as failed, and the most frequent bottleneck is named', () => {
  const shop = shopOf({ bottleneck: 'waiting' }, { failed: 1 }, { unconfirmed: 2 });
  expect(compare(shop, shop).after).toMatchObject({ failed: 3, bottleneck: 'postgres' });
});

test.each([
  [0.1, true],
  [0.5, false],
])('with %d idle cores, the report calls the computer full: %s', (idleCores, isFull) => {
  const report = stepReport({ ...readResult('step-search'), sides: [shopOf({ idleCores })] });
  expect(JSON.stringify(report).includes('computer was full')).toBe(isFull);
});

test.each(comparisonNames)('%s has effective values, and is recorded under its condition', (name) => {
  const { sides, condition } = steps[name];
  for (const { values = {}, ...side } of sides)
    expect(shopValues({ ...side, own: { values, sources: [], notices: [] } }).notices.join()).not.toContain(
      'No effect',
    );
  expect(readResult(`step-${name}`).comparison.condition).toBe(condition);
});

test('the talks show what bench/results contains; `npm run bench -- docs` rewrites their file', () => {
  expect(readFileSync(comparisonsFile, 'utf8')).toBe(renderComparisons());
});
