import { expect, test } from '@jest/globals';
import { defaultRetry } from '#load/retry-policy.js';
import { isLowerBound, measureFigure, type Figure } from './catalogue.js';
import { timeSeriesOf, failuresOf } from './time-series.js';
import { histogramOf } from './latency-histogram.js';
import type { Observation, Request } from './observation.js';

const request = (dueMs: number, tookMs: number, more: Partial<Request>): Request => ({
  ...{ number: dueMs, kind: 0, client: 0, outcome: 'success', status: 200, dueMs, doneMs: dueMs + tookMs },
  ...more,
});
const order = { kind: 1, status: 201, servedBy: 'order-1' };

const seen: Observation = {
  load: {
    plan: {
      durationMs: 4_000,
      kinds: [
        { name: 'hot-sku', expected: [200] },
        { name: 'order', expected: [201, 202] },
      ],
    },
    requests: [
      request(0, 10, { servedBy: 'inventory-1' }),
      request(100, 20, { servedBy: 'inventory-1' }),
      request(200, 30, { servedBy: 'inventory-2' }),
      request(300, 40, { ...order, orderId: 'kept' }),
      request(400, 50, { ...order, orderId: 'lost' }),
      request(1_000, 1, { servedBy: 'inventory-2', status: 503, outcome: 'failure' }),
      request(1_100, 900, { ...order, status: 202, outcome: 'timeout', orderId: 'open' }),
      request(2_950, 50, { servedBy: 'inventory-1' }),
    ],
  },
  orders: new Map([
    ['kept', 'CONFIRMED'],
    ['open', 'PENDING'],
  ]),
  damagedOrderIds: new Set(['kept', 'of-the-warm-up']),
};

test.each<[Figure, number | null]>([
  [{ figure: 'success-rate' }, 75],
  [{ figure: 'failure-rate', scenario: ['hot-sku'] }, 20],
  [{ figure: 'failed-requests', during: { fromMs: 0, toMs: 1_000 } }, 0],
  [{ figure: 'failed-requests', during: { fromMs: 3_000, toMs: 4_000 } }, null],
  [{ figure: 'timeouts' }, 1],
  [{ figure: 'throughput' }, 1.5],
  [{ figure: 'p50', scenario: ['hot-sku'], during: { fromMs: 200, toMs: 2_000 } }, 30],
  [{ figure: 'p99' }, 900],
  [{ figure: 'p90', scenario: ['hot-sku'] }, 50],
  [{ figure: 'mean', scenario: ['hot-sku'] }, 27.5],
  [{ figure: 'mean', during: { fromMs: 1_000, toMs: 1_050 } }, null],
  [{ figure: 'slow-share' }, 25],
  [{ figure: 'slow-share', limit: 40 }, 50],
  [{ figure: 'outage' }, 2_550],
  [{ figure: 'outage', scenario: ['order'] }, 3_550],
  [{ figure: 'share', of: 'inventory-2' }, 40],
  [{ figure: 'share', of: 'inventory-3' }, 0],
  [{ figure: 'share', of: 'account-1' }, null],
  [{ figure: 'share', of: 'order' }, 37.5],
  [{ figure: 'confirmed-orders' }, 2],
  [{ figure: 'lost-orders' }, 1],
  [{ figure: 'damaged-orders' }, 2],
  [{ figure: 'damaged-share', during: { fromMs: 0, toMs: 1_000 } }, 50],
  [{ figure: 'damaged-share', during: { fromMs: 1_000, toMs: 4_000 } }, 0],
  [{ figure: 'damaged-share', scenario: ['hot-sku'] }, null],
  [{ figure: 'half-done-orders' }, 1],
  [{ figure: 'stale-reads' }, null],
])('%j is %j', (figure, value) => {
  expect(measureFigure(figure, seen)).toBe(value);
});

const earlier = [{ reason: 'timeout', isUnknown: true, retriedAtMs: 1_900 }];

/** Ten requests a second, of which those from 1 s to `untilMs` need a second attempt. The fault ends at 2 s. */
function storm(untilMs: number): Observation {
  const requests = Array.from({ length: 100 }, (_, index) => index * 100).map((dueMs) =>
    request(dueMs, 10, dueMs >= 1_000 && dueMs <= untilMs ? { earlier } : {}),
  );
  const mark = { verb: 'pause', label: '', targets: [], fromMs: 1_000, toMs: 2_000, acted: true };
  return {
    load: { plan: { ...seen.load.plan, durationMs: 10_000, retry: defaultRetry }, requests },
    marks: [mark],
  };
}

test.each([
  [1_900, 0, false, 1.1],
  [4_900, 2_900, false, 1.4],
  [9_900, 7_900, true, 1.9],
])(
  'retries until %d ms: recovery after %d ms, as a lower bound: %s, amplification %d',
  (untilMs, ...expected) => {
    const figure = { figure: 'recovery-time' } as const;
    const trial = storm(untilMs);
    expect([
      measureFigure(figure, trial),
      isLowerBound(figure, trial),
      measureFigure({ figure: 'amplification' }, trial),
    ]).toEqual(expected);
  },
);

test('a purchase is charged double if several of its keys are confirmed', () => {
  const chargedKeys = ['a-1', 'a-2', 'a-2.2', 'a-2.3', 'a-3.2', 'a-3.4', 'a-4.5', 'b-1'];
  expect(measureFigure({ figure: 'double-charges' }, { ...seen, chargedKeys })).toBe(2);
  expect(measureFigure({ figure: 'double-charges' }, seen)).toBeNull();
});

test.each(['lost-orders', 'double-charges'])(
  '%s has no value if the shop has confirmed no order',
  (figure) => {
    const { plan } = seen.load;
    const measure = (load, chargedKeys) => measureFigure({ figure }, { ...seen, load, chargedKeys });
    const refused = request(5, 1, { ...order, status: 503, outcome: 'failure' });
    const confirmed = request(6, 1, { ...order, orderId: 'kept' });
    const keyOfWarmUp = 'a-4';
    expect(measure({ plan, requests: [refused] }, [keyOfWarmUp])).toBeNull();
    expect(measure({ plan, requests: [refused, confirmed] }, [keyOfWarmUp, 'a-6'])).toBe(0);
    const onlyReads = { ...plan, kinds: plan.kinds.slice(0, 1) };
    expect(measure({ plan: onlyReads, requests: [request(5, 1, {})] }, [])).toBe(0);
  },
);

test('a trial has its failures by reason, and its attempts at their own time', () => {
  expect(failuresOf(seen)).toEqual({ 202: { final: 1, retried: 0 }, 503: { final: 1, retried: 0 } });
  expect(failuresOf(storm(1_900))).toEqual({ timeout: { final: 0, retried: 10 } });
  expect(timeSeriesOf(storm(1_900), []).retries?.attempts.slice(6, 9)).toEqual([3, 12, 3]);
});

test.each([
  [3_000, 2_997],
  [2_999, null],
])('p99.9 of %d responses that take 1 ms, 2 ms and so on is %s', (count, expected) => {
  const requests = Array.from({ length: count }, (_, index) => request(index, index + 1, {}));
  expect(measureFigure({ figure: 'p99.9' }, { load: { ...seen.load, requests } })).toBe(expected);
});

test.each([
  ['a time without load is left out', 'no-load', 8, [1_000, true]],
  ['an outage that has ended is exact', 'command', 8, [2_550, false]],
  ['an outage that outlasts the load is a lower bound', 'command', 7, [3_550, true]],
])('beside a command, %s', (_, verb, requestCount, expected) => {
  const marks = [{ verb, label: '', targets: [], fromMs: 500, toMs: 2_900, acted: true }];
  const trial = { load: { ...seen.load, requests: seen.load.requests.slice(0, requestCount) }, marks };
  const figure = { figure: 'outage' } as const;
  expect([measureFigure(figure, trial), isLowerBound(figure, trial)]).toEqual(expected);
});

test('the histogram counts the requests of the first figure of latency, and their errors apart', () => {
  const counts = [...Array.from({ length: 20 }, () => 0), 1, 0, 0, 1, 1, 0, 1];
  expect(
    histogramOf([{ figure: 'outage' }, { figure: 'mean', scenario: ['hot-sku'] }, { figure: 'p50' }], seen),
  ).toEqual({ figure: 'mean (hot-sku)', counts, errors: 1 });
});
