import { expect, test } from '@jest/globals';
import { listShipped, openShipped } from './file/find-file.js';
import { readExperiment } from './file/read-experiment.js';
import { Source } from './file/source.js';
import { describeSteps } from './steps-in-words.js';

test('tells the steps in their order, and names the variants of a step that not all variants have', () => {
  const text = `question: q
shop: { stage: 4 }
load: { rate: 20, duration: 6s, scenario: order }
timeline: [{ at: 1s, for: 2s, slow: monolith-1, by: 300ms, share: 5% }]
variants:
  calm: {}
  rough: { timeline: [{ at: 4s, kill: monolith-2 }] }
expect: [{ invariants: hold }, { figure: failed-requests, variant: calm, max: 0 }]
`;
  const steps = describeSteps(readExperiment(new Source('x.yaml', text)));
  expect(steps.flatMap(({ title, lines }) => lines.map(({ en }) => `${title.en}: ${en}`))).toEqual([
    'Shop: Start the shop at stage 4',
    'Load: For 6 s, send 20 requests a second: orders',
    'Events: After 1 s, let monolith-1 answer 300 ms later, in 5 % of the requests, for 2 s',
    'Events: After 4 s, kill monolith-2 (rough)',
    'Compare: Try each variant: calm, rough',
    'Expect: the invariants hold',
    'Expect: failed-requests is at most 0 (calm)',
  ]);
});

test.each(listShipped())('tells every step of %s in Chinese too', (name) => {
  const lines = describeSteps(readExperiment(openShipped(name))).flatMap((step) => step.lines);
  expect(lines.length).toBeGreaterThan(1);
  expect(lines.filter(({ en, zh }) => !/\p{Script=Han}/u.test(zh) || /undefined|NaN/.test(en + zh))).toEqual(
    [],
  );
});
