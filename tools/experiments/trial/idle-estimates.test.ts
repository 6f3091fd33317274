import { describe, expect, test } from '@jest/globals';
import { measureFigure } from '../figures/catalogue.js';
import { keyOf } from '../figures/figure.js';
import { readExperiment } from '../file/read-experiment.js';
import { Source } from '../file/source.js';
import { newReportForTest, newTrialForTest } from '../report-for-test.js';
import { estimateForIdleMachine } from './idle-estimates.js';

const timedOut = { outcome: 'timeout', loss: 'timeout', status: undefined, tookMs: 5_000 };
const refused = { outcome: 'failure', status: 503, code: 'upstream-unavailable' };
const injected = { outcome: 'failure', status: 503, code: 'injected-failure' };
const shed = { outcome: 'failure', status: 503, code: 'overloaded' };
const between = (fromMs, toMs, result) => (dueMs) => (dueMs >= fromMs && dueMs < toMs ? result : {});

/**
 * Returns the verdict on an expectation for a made-up trial of 100 orders in 10 s, on a machine that lacks CPU time.
 * Each order succeeds by default. `resultAt(dueMs)` returns the fields to override for the order scheduled at `dueMs`.
 */
function verdictOf(
  expectation,
  { step = '', resultAt = () => ({}), lateMs = 0, acted = true, ...more } = {},
) {
  const text = `question: q\nload: { rate: 10, scenario: order }\ntimeline: [${step}]\nexpect: [${expectation}]`;
  const { figures, variants } = readExperiment(new Source('x.yaml', text));
  const requests = Array.from({ length: 100 }, (_, number) => {
    const dueMs = number * 100;
    const { tookMs = 20, ...result } = resultAt(dueMs);
    const served = { outcome: 'success', status: 201, servedBy: `order-${1 + (number % 2)}` };
    return { number, kind: 0, dueMs, doneMs: dueMs + tookMs, orderId: `${number}`, ...served, ...result };
  });
  const orders = new Map(requests.slice(more.lost ?? 0).map(({ orderId }) => [orderId, 'CONFIRMED']));
  const plan = { durationMs: 10_000, kinds: [{ name: 'order', expected: [201, 202] }] };
  const seen = { load: { plan, requests }, orders };
  const steps = variants[0].steps.map((one) => {
    const fromMs = one.atMs + lateMs;
    const { verb, targets } = one.action;
    return {
      step: one,
      mark: { verb, targets, acted, fromMs, toMs: fromMs + (one.forMs ?? more.startMs ?? 0) },
    };
  });
  const doubts = [{ code: 'starved', text: '' }, ...(acted ? [] : [{ code: 'never-acted', text: '' }])];
  const idleEstimates = estimateForIdleMachine(figures, { seen, steps, doubts, timeoutMs: 5_000 });
  const values = Object.fromEntries(figures.map((figure) => [keyOf(figure), measureFigure(figure, seen)]));
  return newReportForTest(text, { default: [newTrialForTest(values, { doubts, idleEstimates })] }).verdict;
}

const noFailure = '{ figure: failed-requests, max: 0 }';
const pause = '{ at: 4s, for: 2s, pause: primary }';
const kill = '{ at: 4s, for: 2s, kill: order-2 }';

describe('on a starved machine', () => {
  test.each([
    [noFailure, 'holds'],
    ['{ figure: share, of: order-2, min: 45% }', 'holds'],
    ['{ figure: lost-orders, max: 0 }', 'holds'],
    ['{ invariants: hold }', 'holds'],
    ['{ figure: share, of: order-2, min: 90% }', 'fails'],
    ['{ figure: confirmed-orders, min: 101 }', 'fails'],
    ['{ figure: lost-orders, min: 1 }', 'fails'],
    ['{ invariants: broken }', 'fails'],
    ['{ figure: p99, max: 1s }', 'undecided'],
    ['{ figure: p99, max: 1ms }', 'undecided'],
    ['{ figure: outage, max: 1s }', 'undecided'],
  ])('with prompt answers, %s %s', (expectation, verdict) => {
    expect(verdictOf(expectation)).toBe(verdict);
  });

  test.each([
    ['timeouts without a step', '', timedOut, 'undecided'],
    ['errors without a step', '', refused, 'undecided'],
    ['timeouts during a small delay', '{ at: 4s, for: 2s, slow: order, by: 50ms }', timedOut, 'undecided'],
    ['shed requests during a kill', kill, shed, 'undecided'],
    ['errors during a kill', kill, refused, 'fails'],
    ['timeouts during a pause', pause, timedOut, 'fails'],
    ['injected failures', '{ at: 4s, for: 2s, fail: order }', injected, 'fails'],
  ])('%s', (_, step, result, verdict) => {
    expect(verdictOf(noFailure, { step, resultAt: between(4_000, 6_000, result) })).toBe(verdict);
  });

  test('a pause explains no timeout if the shop was slow before it', () => {
    const resultAt = (dueMs) => (dueMs < 4_000 ? { tookMs: 900 } : between(4_000, 6_000, timedOut)(dueMs));
    expect(verdictOf(noFailure, { step: pause, resultAt })).toBe('undecided');
  });

  test('a slow shop may cure a fault late, but errors that it never cures are a fact', () => {
    const step = '{ at: 2s, for: 7s, fail: order-2 }';
    const errorsUntil = (toMs, tookMs) => (dueMs) =>
      dueMs < 2_000 ? { tookMs } : between(2_000, toMs, injected)(dueMs);
    const fewFailures = '{ figure: failure-rate, max: 10% }';
    expect(verdictOf(fewFailures, { step, resultAt: errorsUntil(5_000, 900) })).toBe('undecided');
    expect(verdictOf(fewFailures, { step, resultAt: errorsUntil(5_000, 20) })).toBe('fails');
    expect(verdictOf(fewFailures, { step, resultAt: errorsUntil(9_000, 900) })).toBe('fails');
    expect(verdictOf(noFailure, { step, resultAt: errorsUntil(5_000, 900) })).toBe('fails');
  });

  test('unexplained timeouts do not satisfy an expectation of failures', () => {
    const resultAt = between(4_000, 6_000, timedOut);
    expect(verdictOf('{ figure: failure-rate, min: 10% }', { resultAt })).toBe('undecided');
    expect(verdictOf('{ figure: failure-rate, min: 10% }', { resultAt, step: pause })).toBe('holds');
    expect(verdictOf('{ figure: failure-rate, min: 50% }', { resultAt })).toBe('fails');
  });

  test('a process that restarts slowly causes no failure', () => {
    const resultAt = between(4_000, 10_000, { servedBy: 'order-1' });
    const share = '{ figure: share, of: order-2, during: 8s-10s, min: 40% }';
    expect(verdictOf(share, { step: kill, resultAt })).toBe('undecided');
    const errors = '{ figure: failure-rate, during: 7s-10s, max: 0% }';
    expect(verdictOf(errors, { step: kill, resultAt: between(4_000, 9_000, refused) })).toBe('undecided');
  });

  test('a span that a late step has missed neither passes nor fails', () => {
    const late = { step: kill, lateMs: 1_400, resultAt: between(5_400, 7_400, refused) };
    expect(verdictOf('{ figure: failure-rate, during: 4s-5s, max: 0% }', late)).toBe('undecided');
    expect(verdictOf('{ figure: failure-rate, during: 4s-6s, min: 80% }', late)).toBe('undecided');
    expect(verdictOf('{ figure: lost-orders, min: 1 }', late)).toBe('undecided');
    expect(verdictOf(noFailure, late)).toBe('fails');
  });

  test.each(['{ figure: lost-orders, max: 0 }', '{ invariants: hold }'])('%s needs a test', (expectation) => {
    expect(verdictOf(expectation, { step: pause, acted: false })).toBe('undecided');
    expect(verdictOf(expectation, { step: pause, lateMs: 6_000 })).toBe('undecided');
    expect(verdictOf(expectation, { resultAt: between(1_000, 10_000, timedOut) })).toBe('undecided');
  });

  test('a bad release explains its errors, and a slow start or rollback causes no failure', () => {
    const step = '{ at: 1s, release: failing }, { at: 6s, release: stable }';
    const trial = { step, startMs: 2_500, resultAt: between(3_500, 8_500, refused) };
    expect(verdictOf('{ figure: failed-requests, during: 4s-6s, max: 0 }', trial)).toBe('fails');
    expect(verdictOf('{ figure: failed-requests, during: 7s-10s, max: 0 }', trial)).toBe('undecided');
    expect(verdictOf('{ figure: failed-requests, min: 1 }', { step, startMs: 3_500 })).toBe('undecided');
  });

  test('lost orders are a fact', () => {
    const trial = { lost: 3, resultAt: between(5_000, 10_000, timedOut) };
    expect(verdictOf('{ figure: lost-orders, min: 1 }', trial)).toBe('holds');
    expect(verdictOf('{ figure: lost-orders, max: 0 }', trial)).toBe('fails');
  });
});

test.each([
  ['max: 25%', 'holds'],
  ['max: 15%', 'undecided'],
  ['min: 15%', 'undecided'],
])('if a fifth of the requests is slow on a starved machine, slow-share with %s %s', (bound, verdict) => {
  const resultAt = between(0, 2_000, { tookMs: 150 });
  expect(verdictOf(`{ figure: slow-share, ${bound} }`, { resultAt })).toBe(verdict);
});

test.each([
  ['was already shedding', 'undecided', shed],
  ['had kept up', 'fails', {}],
])('errors during a slow step in a starved shop that %s: %s', (_, verdict, early) => {
  const resultAt = (dueMs) => (dueMs < 2_000 ? early : between(9_000, 10_000, refused)(dueMs));
  expect(verdictOf(noFailure, { step: '{ at: 4s, for: 6s, slow: order-2, by: 300ms }', resultAt })).toBe(
    verdict,
  );
});
