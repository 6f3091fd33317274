import { expect, test } from '@jest/globals';
import { classify, reportedAs } from '#contract/errors/outcome.js';
import { judgeProbation } from './probation.js';
import { VersionWork } from './version-work.js';

const plan = { kinds: [{ name: 'order' }, { name: 'browse' }] };
const ending = (status, code) => ({ outcome: reportedAs[classify({ status, code }).outcome], status, code });
const error = ending(500, 'internal');
const overloaded = ending(503, 'overloaded');
const timeout = { outcome: 'timeout', status: undefined, loss: 'timeout' };

const logIn = { route: 'POST /api/tokens', name: 'the right password', isCostly: true };
const ownAccount = { route: 'GET /api/accounts/{id}', name: 'the own account', isCostly: false };

function instance(
  name,
  orders,
  { failures = 0, durationMs = 2 * orders, orderDurationMs = durationMs, ...more } = {},
) {
  const work = { requests: orders, orders: Math.floor(orders), failures, durationMs, orderDurationMs };
  return { name, service: 'account', pulse: { version: '1', startedAtMs: 0, work, ...more } };
}
const canary = (orders, more) => instance('account-canary-1', orders, { canaryPercent: 10, ...more });

/**
 * Simulates a load second by second. The command ends at second 0. Each second, each instance answers each check.
 * `answerAt` overrides the fields of such an answer. Returns the last ruling and its second.
 */
function simulate({
  failureAt = () => false,
  canaryAt = () => [],
  answerAt = () => ({}),
  stableStartMs = 0,
  stableRate = 10,
  stableMs = 2,
  readMs = 5,
  orderMs = 0,
  purchaseRate = 50,
  firstReading = [instance('account-1', 0)],
  isListed = true,
  checks = [logIn, ownAccount],
}) {
  const work = new VersionWork();
  work.add(firstReading, -Infinity);
  const [requests, attempts] = [[], []];
  for (let second = -3; ; second++) {
    const nowMs = second * 1_000;
    const success = { kind: 0, outcome: 'success', status: 201, dueMs: nowMs, doneMs: nowMs };
    requests.push(
      { ...success, dueMs: nowMs - orderMs },
      { ...success, ...failureAt(second) },
      { ...success, kind: 1, status: 200, dueMs: nowMs - readMs },
    );
    if (second < 0) continue;
    const processes = [
      instance('account-1', stableRate * second, {
        startedAtMs: stableStartMs,
        durationMs: stableMs * stableRate * second,
      }),
      canaryAt(second),
    ].flat();
    work.add(processes, nowMs);
    for (const { name } of processes)
      for (const check of checks) {
        const { tookMs = 0, ...answer } = answerAt(second, check, name) || {};
        const span = { dueMs: nowMs - tookMs, doneMs: nowMs };
        attempts.push({ route: check.route, check, version: work.versionAt(name), ...span, ...answer });
      }
    const ruling = judgeProbation({
      nowMs,
      command: { fromMs: 0, toMs: 0 },
      load: { plan, requests },
      checks,
      attempts: [...attempts, ...work.incidents],
      differences: [],
      versions: isListed ? work.running : undefined,
      knownVersions: work.known,
      purchases: purchaseRate * second,
    });
    if (ruling.isFinal) return { ...ruling, second };
  }
}

/** Returns the verdicts of two checks, and the last second. */
function run(shop, codes = ['serving', 'orders']) {
  const { checks, second } = simulate(shop);
  return `${codes.map((code) => checks.find((one) => one.code === code).verdict).join(', ')} at ${second}`;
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
  ['shed load in a fast shop', 'undecided, undecided at 180', { failureAt: every(2, overloaded) }],
  ['errors on a busy machine', 'fails, undecided at 40', { failureAt: every(2, error), readMs: 500 }],
  ['changing prices', 'holds, holds at 5', { failureAt: every(1, ending(409, 'price-changed')) }],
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

const ofCanary =
  (wanted, answer, period = 1) =>
  (at, check, name) =>
    at % period === 0 && check === wanted && name === 'account-canary-1' && answer;
const hangs = { trouble: 'timeout', status: 504, tookMs: 6_000, version: undefined };
const shed = { trouble: 'overloaded', status: 503, code: 'overloaded' };

test.each([
  ['answers all checks', 'holds, holds at 20', {}],
  [
    'refuses log-ins',
    'undecided, fails at 0',
    { answerAt: ofCanary(logIn, { trouble: 'wrong-status', status: 401 }) },
  ],
  [
    'is never asked for a log-in',
    'holds, undecided at 180',
    { answerAt: ofCanary(logIn, { version: undefined }) },
  ],
  ['hangs', 'undecided, fails at 19', { answerAt: ofCanary(logIn, hangs) }],
  [
    'hangs now and then on a busy machine',
    'undecided, fails at 21',
    { answerAt: ofCanary(logIn, hangs, 3), readMs: 500 },
  ],
  [
    'hangs until nginx asks the stable version',
    'undecided, fails at 12',
    { answerAt: ofCanary(ownAccount, { tookMs: 3_010, version: undefined }), readMs: 3_010 },
  ],
  ['sheds all log-ins in a fast shop', 'undecided, undecided at 180', { answerAt: ofCanary(logIn, shed) }],
  [
    'sheds all log-ins on a busy machine',
    'holds, undecided at 180',
    { answerAt: ofCanary(logIn, shed), readMs: 500 },
  ],
  [
    'sheds some log-ins on a busy machine',
    'holds, holds at 20',
    { answerAt: ofCanary(logIn, shed, 3), readMs: 500 },
  ],
  [
    'times out on a machine on which every answer is slow',
    'undecided, undecided at 181',
    { answerAt: (at) => (at % 3 === 0 ? hangs : { tookMs: 3_500 }), readMs: 2_000 },
  ],
])('a canary that %s: %s', (_, expected, shop) => {
  expect(run({ canaryAt: (at) => canary(5 * at), ...shop }, ['serving', 'routes'])).toBe(expected);
});

test.each([
  [{ ownAccount: 100, logIn: 250 }, 'holds at 250'],
  [{ ownAccount: 100, logIn: 281 }, 'undecided at 280'],
  [{ ownAccount: 181, logIn: 181 }, 'undecided at 180'],
])('waits for a canary while it answers further checks: first answers at %j: %s', (firstAt, expected) => {
  const answerAt = (at, check, name) =>
    name === 'account-canary-1' &&
    at < (check === logIn ? firstAt.logIn : firstAt.ownAccount) && { version: undefined };
  expect(run({ canaryAt: (at) => canary(5 * at), answerAt }, ['routes'])).toBe(expected);
});

test('waits for the orders of a canary that has answered its last check late', () => {
  const answerAt = (at, check) => at < (check === logIn ? 200 : 100) && { version: undefined };
  expect(run({ canaryAt: (at) => canary(5 * at), answerAt, purchaseRate: 0.2 })).toBe('holds, holds at 250');
});

test('waits for a canary for at most 10 minutes', () => {
  const checks = [170, 340, 510, 680].map((firstAt) => ({ ...logIn, name: `${firstAt}`, firstAt }));
  const answerAt = (at, { firstAt }) => at < firstAt && { version: undefined };
  expect(run({ canaryAt: (at) => canary(5 * at), answerAt, checks }, ['routes'])).toBe('undecided at 600');
});

test('a shop whose instances were all replaced is a new version, even with the same version number', () => {
  const answerAt = (at) => at === 2 && { trouble: 'server-fault', status: 500 };
  expect(run({ answerAt }, ['routes'])).toBe('holds at 8');
  expect(run({ answerAt, stableStartMs: 7 }, ['routes'])).toBe('fails at 2');
  expect(run({ stableStartMs: 7 })).toBe('holds, holds at 10');
});

test('a failed reading of the versions makes no pass easier', () => {
  const answerAt = (at) => at === 2 && { trouble: 'server-fault', status: 500 };
  expect(run({ answerAt, firstReading: [] }, ['routes'])).toBe('fails at 2');
  expect(run({ isListed: false }, ['routes'])).toBe('undecided at 180');
});

test('a new version that falls silent stays on probation', () => {
  const work = new VersionWork();
  work.add([instance('account-1', 0)], 0);
  work.add([instance('account-1', 0, { version: '2', startedAtMs: 1 })], 1);
  work.add([{ name: 'account-1', service: 'account' }], 2);
  expect(work.running).toMatchObject([{ version: '2', isNew: true }]);
});

test('names the routes without a step, and the checks without an answer', () => {
  const shipping = { ...instance('shipping-1', 0), service: 'shipping', routes: ['/api/shipments'] };
  const { leftOut } = simulate({
    canaryAt: (at) => [canary(5 * at), shipping],
    answerAt: ofCanary(logIn, { version: undefined }),
  });
  expect(leftOut).toEqual(
    expect.arrayContaining([
      { subject: '/api/shipments of shipping', reason: 'no-step' },
      { subject: 'POST /api/tokens (the right password)', reason: 'no-answer' },
    ]),
  );
});

test('adds up the work of each version across restarts, and finds the versions of a damaged order', async () => {
  const work = new VersionWork();
  work.add([instance('account-1', 100)], 0);
  work.add([instance('account-1', 110), canary(3, { failures: 1 })], 1);
  work.add([instance('account-1', 5, { startedAtMs: 9 })], 2);
  const events = [{ process: 'coordinator-1', what: { kind: 'received', from: 'account-canary-1' } }];
  expect(await work.report({ transaction: async () => ({ events }) }, ['01900000-0000-7000'])).toMatchObject([
    { version: '1', orders: 15, failures: 0, meanLatencyMs: 2, damagedOrders: 0 },
    { version: '1 (canary, 10 %)', orders: 3, failures: 1, damagedOrders: 1 },
  ]);
});

/** A canary with 5 requests a second, which take `slowMs` until the second `until`, and 2 ms afterwards. */
const slowCanary =
  (slowMs, until = Infinity) =>
  (at) =>
    canary(5 * at, { durationMs: 5 * (slowMs * Math.min(at, until) + 2 * Math.max(0, at - until)) });

test.each([
  ['half a second slower', 'fails, holds at 20', { canaryAt: slowCanary(500) }],
  [
    'slow only in orders, which its mean hides',
    'fails, holds at 20',
    { canaryAt: (at) => canary(5 * at, { orderDurationMs: 2_500 * at }) },
  ],
  ['ten times slower, but still fast', 'holds, holds at 20', { canaryAt: slowCanary(20) }],
  ['slow while it warms up', 'holds, holds at 20', { canaryAt: slowCanary(500, 12) }],
  [
    'slow on a machine that slows both versions',
    'holds, holds at 20',
    { canaryAt: slowCanary(900), stableMs: 400 },
  ],
])('a canary that is %s: %s', (_name, expected, shop) => {
  expect(run(shop)).toBe(expected);
});
