import { expect, test } from '@jest/globals';
import { findBest, findRivals } from './balancing-comparison.js';

const instances = [{ name: 'a' }, { name: 'b' }];
const period = (strategy, figures, faults = [{ name: 'b', what: 'slow' }]) => ({
  conditions: { stage: 10, strategy, faults },
  requests: 300,
  failed: 0,
  slow: 15,
  meanMs: 12,
  handled: { a: 285, b: 15 },
  isShort: false,
  ...figures,
});
const roundRobin = period('round-robin', { slow: 150, meanMs: 102 });

test.each([
  [
    'close figures share the win',
    [period('least-conn'), period('random-two', { slow: 20 })],
    ['least-conn', 'random-two'],
  ],
  ['noise has no winner', [period('weighted', { slow: 130, meanMs: 88 })], []],
  ['a strategy does not beat itself', [period('round-robin')], []],
  ['a short period does not count', [period('least-conn', { isShort: true })], []],
  ['a period with other faults does not count', [period('least-conn', {}, [])], []],
  ['the luck of a single client does not count', [period('ip-hash', { handled: { a: 300 } })], []],
  ['fast failures lose', [period('least-conn', { failed: 100 })], ['round-robin']],
])('%s', (_name, others, expected) => {
  const best = findBest(findRivals(roundRobin, [roundRobin, ...others], instances));
  expect(best.map(({ conditions }) => conditions.strategy)).toEqual(expected);
});
