import { expect, test } from '@jest/globals';
import { neverActed, newReportForTest, newTrialForTest } from './report-for-test.js';
import { orderOfTrials } from './run-experiment.js';

const fileWith = (expectation: string) =>
  `question: q\nvariants: { a: {}, b: {} }\nrounds: 2\nexpect: [${expectation}]`;
const rounds = (...values: (number | null)[]) => values.map((p99) => newTrialForTest({ p99 }));
const doubtful = { doubts: [neverActed] };

test.each([
  ['{ figure: p99, max: 20ms }', [10, 20], [5, 6], 'holds'],
  ['{ figure: p99, max: 20ms }', [10, 20.1], [5, 6], 'fails'],
  ['{ figure: p99, variant: b, max: 20ms }', [10, 99], [5, 6], 'holds'],
  ['{ figure: p99, min: 6ms }', [10, 20], [5, 6], 'fails'],
  ['{ figure: p99, max: 20ms }', [10, null], [5, 6], 'undecided'],
  ['{ figure: p99, max: 20ms }', [30, null], [5, 6], 'fails'],
  ['{ figure: p99, variant: b, below: a }', [10, 20], [5, 6], 'holds'],
  ['{ figure: p99, variant: b, above: a }', [10, 20], [5, 6], 'fails'],
  ['{ figure: p99, variant: b, below: a }', [10, 20], [5, 11], 'undecided'],
  ['{ figure: p99, variant: b, below: a }', [5, 5], [5, 5], 'fails'],
  ['{ figure: p99, variant: a, max: 1.2x, relative-to: b }', [3, 3.6], [3, 4], 'holds'],
  ['{ figure: p99, variant: a, max: 1.2x, relative-to: b }', [5, 6], [3, 4], 'fails'],
  ['{ figure: p99, variant: a, max: 1.2x, relative-to: b }', [3, 6], [3, 4], 'undecided'],
  ['{ figure: p99, variant: a, max: 1.2x, relative-to: b }', [3, null], [3, 4], 'undecided'],
  ['{ figure: p99, max: 0.5, relative-to: a }', [10, 20], [4, 5], 'holds'],
  ['{ figure: p99, min: 2x, max: 3x, relative-to: b }', [40, 50], [4, 5], 'fails'],
  ['{ figure: p99, min: 2x, relative-to: b }', [1, 1], [0, 0], 'holds'],
  ['{ figure: p99, min: 2x, relative-to: b }', [0, 0], [0, 0], 'fails'],
])('%s with %j and %j: %s', (expectation, a, b, verdict) => {
  expect(newReportForTest(fileWith(expectation), { a: rounds(...a), b: rounds(...b) }).verdict).toBe(verdict);
});

test.each([
  [[10, 20], [5, 9], 'b'],
  [[10, 20], [5, 10], null],
  [[10], [5], null],
])('the winner of %j and %j is %s', (a, b, winner) => {
  const { figures } = newReportForTest(fileWith(''), { a: rounds(...a), b: rounds(...b) });
  expect(figures.find(({ key }) => key === 'p99')?.winner).toBe(winner);
});

test.each([10, 99])(
  'a doubtful trial with the value %d neither passes nor fails, and wins nothing',
  (p99) => {
    const a = [...rounds(10), newTrialForTest({ p99 }, doubtful)];
    const report = newReportForTest(fileWith('{ figure: p99, max: 20ms }'), { a, b: rounds(1, 2) });
    expect(report.expectations.map(({ verdict }) => verdict)).toEqual(['undecided', 'holds']);
    expect([report.verdict, report.figures[0]?.winner]).toEqual(['undecided', null]);
  },
);

test('a doubtful trial leaves a file without expectations undecided', () => {
  expect(newReportForTest('question: q', { default: [newTrialForTest({}, doubtful)] }).verdict).toBe(
    'undecided',
  );
});

test.each(['{ invariants: hold }', '{ figure: lost-orders, max: 0 }'])(
  '%s fails also in a doubtful trial',
  (expectation) => {
    const invariants = { ok: false, count: 1, broken: ['money'] };
    const trial = newTrialForTest({ 'lost-orders': 1 }, { ...doubtful, invariants });
    expect(newReportForTest(`question: q\nexpect: [${expectation}]`, { default: [trial] }).verdict).toBe(
      'fails',
    );
  },
);

test('invariants that were not checked do not hold', () => {
  const trial = newTrialForTest({}, { invariants: null });
  expect(newReportForTest('question: q\nexpect: [invariants: hold]', { default: [trial] }).verdict).toBe(
    'undecided',
  );
});

test('every second round runs backwards', () => {
  expect(
    orderOfTrials(['a', 'b', 'c'], 3)
      .map(({ variant }) => variant)
      .join(''),
  ).toBe('abccbaabc');
});

const starved = { doubts: [{ code: 'starved' as const, text: 'The machine was starved.' }] };

test.each([
  ['{ figure: half-done-orders, max: 0 }', 'money', 'undecided'],
  ['{ figure: lost-orders, max: 0 }', 'money', 'fails'],
  ['{ invariants: hold }', 'deadline', 'undecided'],
  ['{ invariants: hold }', 'money', 'fails'],
])('on a starved machine, %s with the broken invariant "%s" is: %s', (expectation, invariant, verdict) => {
  const violations = [{ name: invariant, expected: '0', actual: '2', isDeadline: invariant === 'deadline' }];
  const invariants = { ok: false, count: 1, broken: [invariant], violations };
  const trial = newTrialForTest({ 'lost-orders': 1, 'half-done-orders': 2 }, { ...starved, invariants });
  expect(newReportForTest(`question: q\nexpect: [${expectation}]`, { default: [trial] }).verdict).toBe(
    verdict,
  );
});

test('an expectation names the rounds that break it', () => {
  const report = newReportForTest(fileWith('{ figure: p99, max: 20ms }'), {
    a: rounds(10, 99),
    b: rounds(1, 2),
  });
  expect(report.expectations.map(({ failedRounds }) => failedRounds)).toEqual([[2], undefined]);
});

test.each([
  ['max: 10s', 'fails'],
  ['max: 30s', 'undecided'],
  ['min: 10s', 'holds'],
  ['min: 30s', 'undecided'],
])('a shop that has not recovered after 19 s: recovery-time with %s %s', (bound, verdict) => {
  const trial = newTrialForTest({ 'recovery-time': 19_000 }, { lowerBounds: ['recovery-time'] });
  const file = `question: q\ntimeline: [{ at: 1s, kill: primary }]\nexpect: [{ figure: recovery-time, ${bound} }]`;
  expect(newReportForTest(file, { default: [trial] }).expectations).toMatchObject([
    { verdict, observed: expect.stringContaining('≥ 19 s') },
  ]);
});

test('a variant does not win in latency if its requests have failed', () => {
  const b = rounds(1, 2).map((trial) => ({ ...trial, course: { ...trial.course, errors: [1] } }));
  const { figures } = newReportForTest(fileWith(''), { a: rounds(10, 20), b });
  expect(figures.find(({ key }) => key === 'p99')?.winner).toBeNull();
});
