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
  return readExperiment(new Source('saved', toExperimentFile(periods, { stage: 10, processes }, true)));
}

test("the answer compares the screen's winner with its worst rival, also after later periods", () => {
  const { answer } = save(
    ['round-robin', 150],
    ['least-conn', 15],
    ['ip-hash', 0],
    ['least-conn', 15, { isShort: true }],
    ['round-robin', 0, { faults: [] }],
  );
  expect(answer.en[0]).toMatch(/^On the screen: “2 least-conn, slow”\./);
  expect(new Set(answer.en.flatMap(({ variant }) => variant ?? []))).toEqual(
    new Set(['2 least-conn, slow', '1 round-robin, slow']),
  );
});

test('the file has no answer if the screen has named no winner', () => {
  expect(save(['round-robin', 150], ['weighted', 148]).answer.en).toBeUndefined();
});

test('the name of a variant has the conditions that differ, as far as they fit', () => {
  const { variants } = save(
    ['weighted', 150],
    ['weighted', 15, { eject: true }],
    ['consistent-hash', 90, { eject: true, grpc: 'ewma', weights: { 'inventory-2': 25 }, rate: 50 }],
  );
  expect(variants.map(({ name }) => name)).toEqual([
    '1 weighted, rate 100',
    '2 weighted, ejection, rate 100',
    '3 consistent-hash, ejection, ewma',
  ]);
});
