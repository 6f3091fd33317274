import { expect, test } from '@jest/globals';
import { readExperiment } from './file/read-experiment.js';
import { Source } from './file/source.js';
import { estimateMinutes } from './overview.js';

test.each([
  ['one shop', 3, ''],
  ['a shop for each trial', 6, 'timeline: [{ at: 1s, kill: order-1 }]'],
  ['a search before each trial', 13, 'figures: [capacity]'],
])('ten rounds with %s take about %i minutes', (_, minutes, text) => {
  expect(estimateMinutes(readExperiment(new Source('x.yaml', `question: q\nrounds: 10\n${text}`)))).toBe(
    minutes,
  );
});
