import { expect, test } from '@jest/globals';
import { judge } from '../judge.js';
import { newTrialForTest } from '../report-for-test.js';
import { openShipped } from './find-file.js';
import { readExperiment } from './read-experiment.js';
import { Source } from './source.js';
import { refuseMissingCommand, withCommand, withLimits } from './with-command.js';

const read = (text) => withCommand(readExperiment(new Source('mine.yaml', `question: q\n${text}`)));

test.each([
  ['variants: { a: , b: }', /mine.yaml:2:1: a command runs once, so the file can have only one variant/],
  ['rounds: 2', /only one round/],
  ['load: { shape: ramp, peak: 200 }', /the shape ramp needs a load of a fixed duration/],
  ['figures: [stale-reads]', /stale-reads needs a load of a fixed duration/],
  ['command: helm upgrade', /a file is data/],
])('refuses `%s` beside a command', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('expects no lost order and the invariants, unless the file has its own expectations on them', () => {
  expect(read('').expectations).toMatchObject([
    { figure: { figure: 'lost-orders' }, max: 0 },
    { kind: 'invariants', hold: true },
  ]);
  const own = read('expect: [{ figure: lost-orders, min: 1 }, { invariants: broken }]');
  expect(own.expectations).toMatchObject([{ min: 1 }, { hold: false }]);
});

test.each([
  [{}, 3_000, 'holds', undefined],
  [{}, 8_000, 'holds', 8_000],
  [{}, 12_000, 'fails', undefined],
  [{ maxOutageMs: 15_000 }, 12_000, 'holds', undefined],
  [{ maxOutageMs: 2_000 }, 8_000, 'fails', undefined],
  [{ maxFailedPercent: 5 }, 8_000, 'holds', 8_000],
  [{ maxFailedPercent: 5 }, 12_000, 'fails', undefined],
  [{ maxFailedPercent: 0.5 }, 8_000, 'fails', 8_000],
])(
  'watch with the limits %j and %i ms without an order %s, and warns of %s ms',
  (limits, outageMs, verdict, longOutageMs) => {
    const experiment = withLimits(withCommand(readExperiment(openShipped('watch'))), limits);
    const figures = { outage: 100, 'outage (order)': outageMs, 'failure-rate': 4, 'lost-orders': 0 };
    const trials = [newTrialForTest(figures, { command: { line: 'true', exitCode: 0, signal: null } })];
    const report = judge(experiment, [{ name: 'default', stage: 10, trials }]);
    expect([report.verdict, report.longOutageMs]).toEqual([verdict, longOutageMs]);
  },
);

test.each([
  [15_000, 'holds'],
  [2_000, 'undecided'],
])('on a starved machine, a limit of %i ms on an outage of 12 s: %s', (maxOutageMs, verdict) => {
  const experiment = withLimits(read('load: { scenario: browse }'), { maxOutageMs });
  const more = { command: { exitCode: 0 }, doubts: [{ code: 'starved', text: '' }] };
  const trials = [newTrialForTest({ outage: 12_000 }, more)];
  const { expectations } = judge(experiment, [{ name: 'default', stage: 10, trials }]);
  expect(expectations.at(-1)).toMatchObject({ text: expect.stringContaining('outage'), verdict });
});

test('watch shows how to give its command', () => {
  expect(() => refuseMissingCommand(readExperiment(openShipped('watch')))).toThrow(
    'npx tristate run watch -- ',
  );
});
