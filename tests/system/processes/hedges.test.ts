// Hedged requests against a server whose script decides the order of the responses.
import { createServer } from 'node:http';
import { afterEach, expect, jest, test } from '@jest/globals';
import { attemptCount } from '#load/load-result.js';
import { describeAttempts, describeWarnings } from '#load/report/load-summary.js';
import { defaultRetry } from '#load/retry-policy.js';
import { runLoad } from '#load/run-load.js';
import { kindOf } from '#load/scenarios.js';
import { requestOfKey } from '#load/wire/request-writer.js';

jest.setTimeout(60_000);

const servers = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});

const openLoop = { kind: 'open', shape: { kind: 'constant', rate: 40 }, connections: 128 };

/**
 * Sends 20 orders with hedging to a fake server. Whenever an attempt arrives, the server calls `script` with an array
 * that has one function for each attempt of that order so far. Calling such a function responds to its attempt.
 */
async function hedge(script, retry = {}, changes = {}) {
  const attempts = new Map();
  const keys = [];
  const server = createServer((request, response) => {
    const key = request.headers['idempotency-key'];
    const { id } = requestOfKey(key);
    keys.push(key);
    const answer = (status, headers = {}) =>
      response
        .writeHead(status, { Location: `/api/orders/${key.replace('.', '_')}`, ...headers })
        .end(status === 503 ? '{"code":"overloaded"}' : '{}');
    // Attempts use different connections, so they can arrive out of order. If each attempt has a new idempotency key,
    // the key ends with the attempt's number, which gives its position in `answers`.
    const answers = attempts.get(id) ?? [];
    answers[retry.key === 'same' ? answers.length : Number(key.split('.')[1] ?? 1) - 1] = answer;
    attempts.set(id, answers);
    if (answers[0] !== undefined) script(answers);
  });
  servers.push(server);
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const result = await runLoad({
    host: '127.0.0.1',
    port: server.address().port,
    kinds: [kindOf({ scenario: 'order', weight: 1 }, { skus: ['A'], words: [] })],
    loop: openLoop,
    durationMs: 500,
    warmUpMs: 0,
    timeoutMs: 20_000,
    seed: 1,
    clients: 1,
    workers: 1,
    keepLog: true,
    retry: { ...defaultRetry, key: 'new', hedgeMs: 10, ...retry },
    ...changes,
  });
  return { ...result, keys };
}

function confirmBoth([first, second]) {
  if (second !== undefined) for (const answer of [second, first]) answer(201);
}

test.each([
  ['same', 0],
  ['new', 20],
])(
  'with the %s key, two workers count each request once, and %d second orders',
  async (key, secondOrders) => {
    const result = await hedge(confirmBoth, { key }, { workers: 2 });
    const { total, orders, keys, log, requests } = result;
    expect([keys.length, attemptCount(total), new Set(keys).size]).toEqual([40, 40, 20 + secondOrders]);
    expect([total.sent <= 20, total.latency.count, orders.confirmed, log.length]).toEqual([true, 20, 20, 20]);
    expect(total.hedges.secondOrders).toBe(secondOrders);
    expect(requests.map(({ earlier }) => earlier.map(({ reason }) => reason))).toEqual(
      Array(20).fill(['hedge']),
    );
    expect(describeAttempts(result)[0]).toContain('amplification of 2.00. Clients hedged 20 after 10 ms');
    expect(describeWarnings(result).join().includes('20 hedged orders were charged twice')).toBe(
      key === 'new',
    );
  },
);

test('a fast response needs no hedge', async () => {
  const { keys, total } = await hedge(([first]) => first(201), { hedgeMs: 10_000 });
  expect([keys.length, attemptCount(total)]).toEqual([20, 20]);
});

test('the timeout of the attempt that has lost is no error, and is not retried', async () => {
  const { total, keys } = await hedge(([, second]) => second?.(201), {}, { timeoutMs: 2_000 });
  expect([keys.length, total.outcomes.success, total.hedges.won, total.errors]).toEqual([40, 20, 20, {}]);
});

test('a hedge that fails leaves the request to the first attempt', async () => {
  const { total, keys } = await hedge(([first, second]) => {
    second?.(503);
    if (second !== undefined) setTimeout(() => first(201), 20);
  });
  expect([keys.length, total.outcomes.success, total.hedges.won, total.errors]).toEqual([40, 20, 0, {}]);
});

test.each([
  [503, { failure: 20 }],
  [504, { timeout: 20 }],
])(
  'after %d and 503 for a pair, one retry obeys Retry-After, and the outcomes are %j',
  async (status, outcomes) => {
    const { total, keys, requests } = await hedge(([first, second, third]) => {
      if (third !== undefined) third(503);
      else if (second !== undefined) {
        first(status, { 'Retry-After': '1' });
        setTimeout(() => second(503, status === 504 ? { 'Retry-After': '1' } : {}), 20);
      }
    });
    expect([keys.length, new Set(keys).size, attemptCount(total)]).toEqual([60, 60, 60]);
    expect(total.outcomes).toMatchObject(outcomes);
    expect(Math.min(...requests.map(({ dueMs, doneMs }) => doneMs - dueMs))).toBeGreaterThan(990);
  },
);

test('hedges and retries share one budget', async () => {
  const { total, keys } = await hedge(() => undefined, { budget: 0.25 }, { timeoutMs: 2_000 });
  expect([keys.length, attemptCount(total), total.outcomes.timeout]).toEqual([25, 25, 20]);
});

test('a client without a spare connection sends no hedge', async () => {
  const loop = { ...openLoop, connections: 1 };
  const { total, keys } = await hedge(([first]) => setTimeout(() => first(201), 30), {}, { loop });
  expect([keys.length, attemptCount(total), total.outcomes.success]).toEqual([20, 20, 20]);
});

test('the only user of a closed loop hedges, and sends one request after the other', async () => {
  const loop = { kind: 'closed', connections: 1 };
  // Requests that are sent before the measurement starts are not hedged. So the script must also answer a first attempt
  // that no second attempt follows.
  const script = ([first, second]) => (second ? second(201) : setTimeout(() => first(201), 200));
  const { total, log } = await hedge(script, {}, { loop, durationMs: 3_000 });
  expect(total.hedges.won).toBeGreaterThan(0);
  expect([total.outcomes.success, log.length]).toEqual([total.due, total.due]);
  expect(log.slice(1).filter(({ dueMs }, index) => dueMs < log[index].doneMs)).toEqual([]);
});
