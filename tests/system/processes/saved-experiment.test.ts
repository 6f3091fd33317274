import { expect, test } from '@jest/globals';
import { toExperimentFile } from '#console/balancing/experiment-file.js';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { Source } from '#experiments/file/source.js';

const processes = ['inventory-1', 'inventory-2'].map((name) => ({ name, service: 'inventory' }));
const slowFault = { name: 'inventory-2', verb: 'slow', what: 'slow 200 ms', byMs: 200 };

function save(...rows) {
  const periods = rows.map(
    ([strategy, slow, { faults = [slowFault], rate = 100, isShort = false, ...settings } = {}], index) => ({
      number: index + 1,
      conditions: {
        stage: 10,
        strategy,
        faults,
        load: { scenario: 'hot-sku', rate },
        balancing: { frontDoor: strategy, grpc: 'round-robin', ...settings },
      },
      durationMs: 3_000,
      requests: 300,
      failed: 0,
      slow,
      handled: { 'inventory-1': 300 - slow, 'inventory-2': slow },
      isShort,
    }),
  );
  const settings = periods
    .filter(({ conditions, isShort }) => conditions.faults.length > 0 && !isShort)
    .sort((left, right) => left.slow - right.slow)
    .map(({ conditions, slow }) => ({ conditions, note: slow < 20 ? 'best' : undefined }));
  const ranking = settings.some(({ note }) => note) ? { slowLimitMs: 100, settings } : undefined;
  return readExperiment(
    new Source('saved', toExperimentFile(periods, ranking, { stage: 10, processes }, true)),
  );
}

test('the answer begins with all winners, and the run must confirm that they beat each loser', () => {
  const { answer, expectations } = save(
    ['round-robin', 150],
    ['random-two', 14],
    ['least-conn', 15],
    ['ip-hash', 200],
    ['least-conn', 15, { isShort: true }],
    ['round-robin', 0, { faults: [] }],
  );
  expect(answer.en[0]).toBe('“least-conn” and “random-two” win, with ');
  expect(answer.en.flatMap(({ variant }) => variant ?? [])).toEqual(['least-conn', 'random-two', 'ip-hash']);
  expect(expectations.filter(({ other }) => other)).toMatchObject(
    ['round-robin', 'ip-hash'].map((other) => ({ variants: ['least-conn', 'random-two'], other, max: 1 })),
  );
});

test('the file has no answer if the screen has named no winner', () => {
  expect(save(['round-robin', 150], ['weighted', 148]).answer.en).toBeUndefined();
});

test('the name of a variant has the conditions that differ, as far as they fit', () => {
  const { variants } = save(
    ['weighted', 0, { faults: [] }],
    ['weighted', 150, { rate: 50 }],
    ['weighted', 15, { eject: true, weights: { 'inventory-2': 25 } }],
    ['weighted', 90, { eject: true, weights: { 'inventory-2': 50 } }],
  );
  expect(variants.map(({ name }) => name)).toEqual([
    'weighted, no fault',
    'weighted, rate 50',
    'weighted, ejection',
    'weighted, ejection 4',
  ]);
});
