import { expect, test } from '@jest/globals';
import { OutlierDetector } from './outlier-detector.js';

type Work = (atMs: number) => [served: number, failed: number];
const healthy: Work = () => [10, 0];
const idle: Work = () => [0, 0];
const failsFrom =
  (fromMs: number, untilMs = Infinity, failed = 10): Work =>
  (atMs) =>
    atMs > fromMs && atMs <= untilMs ? [10 - failed, failed] : [10, 0];

/**
 * Simulates a heartbeat from each instance every 200 ms, and evaluates the detector after each heartbeat. An ejected
 * instance reports no requests.
 * @param overloaded true if all instances report an overload, or the one-letter names of the instances that do
 * @returns each ejection and readmission with its time in seconds, such as `a out 1.2` and `a in 11.2`
 */
function run(works: Work[], forMs: number, overloaded: boolean | string = false) {
  const detector = new OutlierDetector();
  const candidates = works.map((_, index) => ({
    name: 'abcd'.charAt(index),
    service: 'inventory',
    overloaded: overloaded === true || (overloaded !== false && overloaded.includes('abcd'.charAt(index))),
  }));
  const changes: string[] = [];
  for (let beatMs = 200; beatMs <= forMs; beatMs += 200)
    for (const [index, { name }] of candidates.entries()) {
      const [served, failed] = detector.isEjected(name) ? [0, 0] : works[index]!(beatMs);
      detector.record(name, { served, failed }, beatMs + index);
      for (const change of detector.evaluate(candidates, beatMs + index))
        changes.push(`${change.name} ${change.isEjected ? 'out' : 'in'} ${beatMs / 1_000}`);
    }
  return changes;
}

test.each<[string, Work[], string[]]>([
  ['one fails for a while', [failsFrom(1_000, 5_000), healthy, healthy], ['a out 1.2', 'a in 11.2']],
  ['one fails half of its requests', [failsFrom(1_000, 5_000, 5), healthy], ['a out 1.2', 'a in 11.2']],
  ['one fails a tenth', [failsFrom(0, Infinity, 1), healthy], []],
  ['all fail', [failsFrom(1_000), failsFrom(1_000), failsFrom(1_000)], []],
  ['all fail, and one recovers a heartbeat later', [failsFrom(1_000, 5_200), failsFrom(1_000, 5_000)], []],
  [
    'all fail, and one does not recover',
    [failsFrom(1_000, 5_200), failsFrom(1_000, 9_000), failsFrom(1_000, 5_000)],
    ['b out 6.8'],
  ],
  ['the only one fails', [failsFrom(0)], []],
  [
    'two of three fail',
    [failsFrom(1_000, 5_000), failsFrom(1_000, 5_000), healthy],
    ['a out 1.2', 'a in 11.2'],
  ],
  ['the only one with requests fails', [failsFrom(1_000, 5_000), idle, idle], ['a out 1.2', 'a in 11.2']],
  ['the others begin to fail too', [failsFrom(1_000), failsFrom(3_000)], ['a out 1.2', 'a in 3.2']],
])('%s', (_, works, changes) => {
  expect(run(works, 15_000)).toEqual(changes);
});

test('the time of an ejection doubles', () => {
  expect(run([failsFrom(0), healthy], 40_000)).toEqual([
    'a out 0.2',
    'a in 10.2',
    'a out 10.4',
    'a in 30.4',
    'a out 30.6',
  ]);
});

test.each<[string, Work[], string[]]>([
  ['one still serves some requests', [failsFrom(0, Infinity, 9), healthy], []],
  ['one serves nothing for a moment', [failsFrom(1_000, 1_800), healthy], []],
  ['all serve nothing', [failsFrom(1_000), failsFrom(1_000)], []],
  ['one serves nothing for a second', [failsFrom(1_000), healthy], ['a out 2.2']],
])('during an overload, %s', (_, works, changes) => {
  expect(run(works, 5_000, true)).toEqual(changes);
});

test.each<[string, string[]]>([
  ['', ['c out 1.2', 'c in 11.2']],
  ['c', ['c out 1.2', 'c in 11.2']],
  ['a', ['c out 1.2', 'c in 11.2']],
  ['ab', []],
])(
  'one of four fails 70 %% of its requests for 8 s, while "%s" report an overload',
  (overloaded, changes) => {
    expect(run([healthy, healthy, failsFrom(1_000, 9_000, 7), healthy], 40_000, overloaded)).toEqual(changes);
  },
);
