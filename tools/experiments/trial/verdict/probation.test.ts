import { expect, test } from '@jest/globals';
import { Probation } from './probation.js';
import { VersionWork } from './version-work.js';

const plan = { kinds: [{ name: 'order' }, { name: 'browse' }] };
const error = { outcome: 'failure', status: 500, code: 'internal' };
const overloaded = { ...error, status: 503, code: 'overloaded' };
const timeout = { outcome: 'timeout', status: undefined, loss: 'timeout' };

function instance(name, orders, { failures = 0, ...more } = {}) {
  const work = { requests: orders, orders: Math.floor(orders), failures, durationMs: 2 * orders };
  return { name, service: 'account', pulse: { version: '1', startedAtMs: 0, work, ...more } };
}
const canary = (orders, more) => instance('account-canary-1', orders, { canaryPercent: 10, ...more });

/** Simulates a load second by second. The command ends at second 0. Returns both verdicts and the last second. */
function run({
  failureAt = () => false,
  canaryAt = () => [],
  stableRate = 10,
  readMs = 5,
  orderMs = 0,
  purchaseRate = 50,
}) {
  const probation = new Probation({ fromMs: 0, toMs: 0 });
  const work = new VersionWork();
  work.add([instance('account-1', 0)]);
  const requests = [];
  for (let second = -3; ; second++) {
    const nowMs = second * 1_000;
    const success = { kind: 0, outcome: 'success', status: 200, dueMs: nowMs, doneMs: nowMs };
    requests.push(
      { ...success, dueMs: nowMs - orderMs },
      { ...success, ...failureAt(second) },
      { ...success, kind: 1, dueMs: nowMs - readMs },
    );
    if (second < 0) continue;
    work.add([instance('account-1', stableRate * second), canaryAt(second)].flat());
    const { checks, isFinal } = probation.rule({
      nowMs,
      load: { plan, requests },
      incidents: [],
      versions: work.running,
      purchases: purchaseRate * second,
    });
    if (isFinal) return `${checks.map(({ verdict }) => verdict).join(', ')} at ${second}`;
  }
}

const every = (seconds, failure) => (at) => at > 0 && at % seconds === 0 && failure;

test.each([
  ['a healthy shop', 'holds, holds at 5', {}],
  ['an outage that ends', 'holds, holds at 25', { failureAt: (at) => at >= 0 && at <= 20 && timeout }],
  ['lasting errors', 'fails, undecided at 40', { failureAt: every(1, error) }],
  ['errors as before the command', 'undecided, undecided at 40', { failureAt: () => error }],
  ['timeouts in a fast shop', 'fails, undecided at 40', { failureAt: every(2, timeout) }],
  ['timeouts on a busy machine', 'holds, holds at 5', { failureAt: every(2, timeout), readMs: 500 }],
  ['shed load beside slow orders', 'holds, holds at 5', { failureAt: every(2, overloaded), orderMs: 500 }],
  ['shed load in a fast shop', 'fails, undecided at 40', { failureAt: every(2, overloaded) }],
  ['errors on a busy machine', 'fails, undecided at 40', { failureAt: every(2, error), readMs: 500 }],
  [
    'changing prices',
    'holds, holds at 5',
    { failureAt: every(1, { ...error, status: 409, code: 'price-changed' }) },
  ],
  ['a healthy canary', 'holds, holds at 20', { canaryAt: (at) => canary(5 * at) }],
  ['a canary with a small share', 'holds, holds at 80', { canaryAt: (at) => canary(at / 4) }],
  [
    'a canary that only the load has reached',
    'holds, undecided at 180',
    { canaryAt: (at) => canary(5 * at), purchaseRate: 0.1 },
  ],
  [
    'a canary beside pending orders on a busy machine',
    'holds, holds at 20',
    {
      canaryAt: (at) => canary(5 * at),
      failureAt: every(2, { outcome: 'timeout', status: 202 }),
      readMs: 500,
    },
  ],
  [
    'a canary that may hang on a busy machine',
    'undecided, undecided at 180',
    { canaryAt: (at) => canary(5 * at), failureAt: every(2, timeout), readMs: 500 },
  ],
  ['a canary without orders', 'holds, undecided at 180', { canaryAt: () => canary(0) }],
  [
    'a canary with all orders',
    'holds, holds at 10',
    { stableRate: 0, canaryAt: (at) => canary(10 * at, { canaryPercent: 100 }) },
  ],
  [
    'a canary that rarely fails',
    'fails, undecided at 15',
    { canaryAt: (at) => canary(5 * at), failureAt: every(15, error) },
  ],
  [
    'a canary whose errors are retried',
    'fails, undecided at 41',
    { canaryAt: (at) => canary(5 * at, { failures: at }) },
  ],
  [
    'a canary that keeps crashing',
    'fails, undecided at 10',
    { canaryAt: (at) => canary(at % 10, { startedAtMs: Math.floor(at / 10) }) },
  ],
  ['a canary that vanishes', 'holds, undecided at 180', { canaryAt: (at) => (at < 2 ? canary(at) : []) }],
])('%s: %s', (_, expected, shop) => {
  expect(run(shop)).toBe(expected);
});

test('adds up the work of each version across restarts, and finds the versions of a damaged order', async () => {
  const work = new VersionWork();
  work.add([instance('account-1', 100)]);
  work.add([instance('account-1', 110), canary(3, { failures: 1 })]);
  work.add([instance('account-1', 5, { startedAtMs: 9 })]);
  const events = [{ process: 'coordinator-1', what: { kind: 'received', from: 'account-canary-1' } }];
  expect(await work.report({ transaction: async () => ({ events }) }, ['01900000-0000-7000'])).toMatchObject([
    { version: '1', orders: 15, failures: 0, meanLatencyMs: 2, damagedOrders: 0 },
    { version: '1 (canary, 10 %)', orders: 3, failures: 1, damagedOrders: 1 },
  ]);
});
