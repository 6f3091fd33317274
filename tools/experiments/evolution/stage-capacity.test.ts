import { expect, test } from '@jest/globals';
import { openShipped } from '../file/find-file.js';
import { readExperiment } from '../file/read-experiment.js';
import { mergeCapacity, toCapacityCell, toCapacityRow } from './stage-capacity.js';

const search = (rate, process, kind = 'machine') => ({
  details: {
    rate,
    range: { min: rate - 30, max: rate + 60 },
    bottleneck: { kind, process, text: `${process} at ${rate}` },
    probes: [],
  },
  doubts: [],
  primaries: ['postgres-1', 'orders-postgres-1'],
});

test('a cell has the median, the range, and the bottleneck of the median search', () => {
  const found = [search(330, 'search'), search(280, 'nginx'), search(300, 'monolith-2')];
  expect(toCapacityCell(6, found)).toMatchObject({
    rates: [330, 280, 300],
    rate: { median: 300, min: 280, max: 330 },
    range: { min: 270, max: 360 },
    limiter: 'app',
    bottleneck: 'monolith-2 at 300',
  });
});

test.each([
  [1, 'monolith', 'machine', 'app + DB'],
  [3, 'postgres', 'machine', 'database'],
  [5, 'postgres-1', 'machine', 'primary'],
  [5, 'postgres-3', 'machine', 'replicas'],
  [8, 'orders-postgres-1', 'machine', 'primary'],
  [8, 'orders-postgres-2', 'machine', 'replicas'],
  [9, 'inventory-2', 'machine', 'inventory'],
  [10, 'search', 'cores', 'computer'],
  [10, undefined, 'generator', 'computer'],
])('at stage %i, %s as a bottleneck of the kind %s is called %s', (stage, process, kind, limiter) => {
  expect(toCapacityCell(stage, [search(100, process, kind)]).limiter).toBe(limiter);
});

test('the experiment stage-sale has the shops in which the matrix measures a sale', () => {
  const shopsOf = (name) =>
    readExperiment(openShipped(name)).variants.map(({ stage, values }) => ({ stage, values }));
  expect(shopsOf('stage-sale')).toEqual(shopsOf('stage-capacity').slice(6, 8));
});

test('a recording keeps the other stages, unless another computer has measured them', () => {
  const rowOf = (rate, ...stages) =>
    toCapacityRow(stages.map((stage) => toCapacityCell(stage, [search(rate, 'search')])));
  const ratesOf = ({ cells }) => cells.map(({ stage, rate }) => `${stage}: ${rate.median}`);
  const kept = rowOf(100, 2, 3);
  expect(ratesOf(mergeCapacity(kept, rowOf(200, 1, 2)))).toEqual(['1: 200', '2: 200', '3: 100']);
  const foreign = { ...kept, machine: { cores: 512, memoryMb: 1 } };
  expect(ratesOf(mergeCapacity(foreign, rowOf(200, 1)))).toEqual(['1: 200']);
});
