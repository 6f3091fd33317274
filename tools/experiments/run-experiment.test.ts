import { expect, test } from '@jest/globals';
import { readExperiment } from './file/read-experiment.js';
import { Source } from './file/source.js';
import { neverActed, newTrialForTest } from './report-for-test.js';
import { isAsNew } from './run-experiment.js';

const hedging = 'load: { retry: { hedge: 50ms } }';

test.each([
  ['a busy machine', true, '', { doubts: [{ code: 'starved', text: '' }] }],
  ['hedges without a failure', true, hedging, { failures: {} }],
  ['retried failures', false, hedging, { failures: { timeout: { final: 0, retried: 9 } } }],
  ['a step that may still act', false, '', { doubts: [neverActed] }],
  ['a kill', false, 'timeline: [{ at: 1s, kill: order-1 }]', {}],
])('after %s, the reuse of the shop is %s', (_, isReused, text, trial) => {
  const { variants } = readExperiment(new Source('x.yaml', `question: q\n${text}`));
  expect(isAsNew(variants[0], newTrialForTest({}, trial))).toBe(isReused);
});
