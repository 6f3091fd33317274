import { expect, test } from '@jest/globals';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { Journal } from './journal.js';
import { keyOfShop, listLadderSteps } from './ladder-steps.js';
import { combineShops, repeatIfStalled, summarizeLadder, toCapacityCell } from './stage-capacity.js';

const search = (rate, process, kind = 'machine') => ({
  details: {
    rate,
    range: { min: rate - 30, max: rate + 60 },
    bottleneck: { kind, process, text: `${process} at ${rate}` },
    probes: [],
  },
  doubts: [],
});
const primaries = ['postgres-1', 'orders-postgres-1'];

test('a cell has the median, the range, and the bottleneck of the median search', () => {
  const found = [search(330, 'search'), search(280, 'nginx'), search(300, 'monolith-2')];
  expect(combineShops(found.map((one) => toCapacityCell({ stage: 6 }, one, primaries)))).toMatchObject({
    rates: [330, 280, 300],
    rate: { median: 300, min: 280, max: 330 },
    range: { min: 270, max: 360 },
    limiter: 'app',
    bottleneck: 'monolith-2 at 300',
  });
});

test.each([
  [1, 'monolith', 'machine', 'app + DB'],
  [2, 'monolith', 'process', 'app'],
  [3, 'postgres', 'machine', 'database'],
  [5, 'postgres-1', 'machine', 'primary'],
  [5, 'postgres-3', 'machine', 'replicas'],
  [8, 'orders-postgres-1', 'machine', 'primary'],
  [8, 'orders-postgres-2', 'machine', 'replicas'],
  [9, 'inventory-2', 'machine', 'inventory'],
  [10, 'search', 'cores', 'computer'],
  [10, undefined, 'generator', 'computer'],
])('at stage %i, %s as a bottleneck of the kind %s is called %s', (stage, process, kind, limiter) => {
  expect(toCapacityCell({ stage }, search(100, process, kind), primaries).limiter).toBe(limiter);
});

test.each([
  ['a full machine ends the search', [search(50, 'postgres'), search(90, 'postgres')], 50],
  ['a stalled search is repeated', [search(5, 'order', 'waiting'), search(50, 'postgres')], 50],
  ['a lower second result counts', [search(9, 'order', 'waiting'), search(5, 'order', 'waiting')], 5],
])('%s', async (_, results, rate) => {
  const { details } = await repeatIfStalled(async () => results.shift());
  expect(details.rate).toBe(rate);
});

test('the experiment stage-sale has the shops in which the matrix measures a sale', () => {
  const shopsOf = (name) =>
    readExperiment(openShipped(name)).variants.map(({ stage, values }) => ({ stage, values }));
  expect(shopsOf('stage-sale')).toEqual(shopsOf('stage-capacity').slice(6, 8));
});

test.each([
  [2, 1.5],
  [16, 3],
])('on a computer with %i cores, the control has one machine with %d cores', (cores, cpu) => {
  expect(listLadderSteps(cores).at(-1)).toMatchObject({
    stage: 2,
    variant: 'large-machine',
    shop: { stage: 2, values: { machines: { cpu }, postgres: { placement: 'beside' } } },
  });
});

test('the ladder of an unfinished round has one cell for each stage, and the variants apart', () => {
  const journal = new Journal({});
  const steps = listLadderSteps();
  for (const [round, measured] of [steps, steps.slice(-2)].entries())
    for (const step of measured) {
      const cell = toCapacityCell(step, search(100 + round, 'search'), primaries);
      journal.add(keyOfShop(step, round + 1), { capacity: cell, sale: cell });
    }
  const { cells, variants } = summarizeLadder(journal).sale;
  expect(cells.map(({ stage }) => stage)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(cells.slice(-2).map(({ rates }) => rates)).toEqual([[100], [100, 101]]);
  expect(variants.map(({ stage, variant }) => `${stage} ${variant}`)).toEqual([
    '8 shared-cluster',
    '10 no-batching',
    '2 large-machine',
  ]);
});
