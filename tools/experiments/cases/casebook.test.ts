import { expect, test } from '@jest/globals';
import { kindOf } from '#load/scenarios.js';
import { drawDiagram } from '#protocols/trace/diagram/diagram.js';
import { readExperiment } from '../file/read-experiment.js';
import { Source } from '../file/source.js';
import { newReportForTest, newTrialForTest } from '../report-for-test.js';
import { Casebook } from './casebook.js';

const beginsAtEpochMs = 1_800_000_000_000;
/** A UUIDv7 that was created at this time of the measurement. */
const idAt = (atMs) =>
  (beginsAtEpochMs + atMs)
    .toString(16)
    .padStart(12, '0')
    .replace(/(.{8})(.{4})/, '$1-$2-7000-8000-000000000000');
const accountId = idAt(0);
const answer = (body, status = 200) => ({ kind: 'answer', status, body });
const storedOrder = (id, status) => ({
  id,
  status,
  protocol: 'saga',
  items: [{ sku: 'MUG', quantity: 1 }],
  totalMinor: 2_400,
  createdAt: '2027-01-15T08:00:00Z',
});
const request = (number, more) => ({
  number,
  kind: 0,
  client: 0,
  dueMs: number * 100,
  doneMs: number * 100 + 20,
  outcome: 'success',
  status: 201,
  servedBy: 'order-1',
  ...more,
});
const refused = (number) =>
  request(number, { outcome: 'failure', status: 409, code: 'participant-unavailable' });
const kill = { verb: 'kill', label: 'kill account-1', targets: [], fromMs: 110, toMs: 110, acted: true };

/** A running shop whose databases cannot be read, as beside `run watch`. It remembers the events of `traced`. */
function newScene({ requests, stored = [], traced = [], paidMinor = 0, ...more }) {
  const customer = {
    customer: { owner: 'load' },
    accountId: async () => accountId,
    call: async ({ path }) => {
      if (path.startsWith('/api/accounts'))
        return answer({ id: accountId, owner: 'load', balanceMinor: 100_000_000_000 - paidMinor });
      if (path.includes('?')) return answer({ items: stored, page: 1, pageSize: 100, total: stored.length });
      const order = stored.find(({ id }) => path.endsWith(id));
      return answer(order, order === undefined ? 404 : 200);
    },
  };
  const began = (gid) => ({
    gid,
    process: 'order-1',
    atUs: Number.parseInt(gid.replace('-', '').slice(0, 12), 16) * 1_000,
    what: { kind: 'began', protocol: 'local' },
  });
  const control = {
    transaction: async (gid) => ({ events: traced.includes(gid) ? [began(gid)] : [] }),
    database: { pollAll: async () => [] },
    processes: { list: async () => [] },
  };
  const plan = {
    kinds: [kindOf({ scenario: 'order', weight: 1 }, { skus: ['MUG'], words: [] })],
    seed: 1,
    durationMs: 1_000,
    retry: more.retry,
  };
  return {
    shop: { host: { control, shop: { call: async () => answer({ priceMinor: 2_400 }) } } },
    formerCustomers: [customer],
    customers: [customer],
    violated: more.violated ?? [],
    differences: [],
    testimony: more.testimony,
    seen: {
      load: { plan, requests, origins: [{ beginsAtEpochMs, keyPrefix: 'load-a' }] },
      orders: new Map(stored.map(({ id, status }) => [id, status])),
      marks: [kill, { ...kill, label: 'never', acted: false }],
      ...more,
    },
  };
}

async function choose(checks, figures, scene, more = {}) {
  const text = `question: q\nload: { scenario: order }\nexpect: [${checks}]`;
  const trial = newTrialForTest(figures, more);
  const casebook = new Casebook(readExperiment(new Source('x.yaml', text)));
  await casebook.examine('default', 1, trial, newScene(scene));
  return casebook.choose(newReportForTest(text, { default: [trial] }));
}

const english = (lines) => lines.map(({ en }) => en);

test('a lost order is preferred to a failed request, and among lost orders one whose events remain', async () => {
  const [kept, forgotten, remembered] = [idAt(5), idAt(105), idAt(205)];
  const requests = [
    ...[kept, forgotten, remembered].map((orderId, number) => request(number, { orderId })),
    refused(3),
  ];
  const told = await choose(
    '{ figure: failed-requests, max: 0 }, { figure: lost-orders, max: 0 }',
    { 'failed-requests': 1, 'lost-orders': 2 },
    { requests, stored: [storedOrder(kept, 'CONFIRMED')], traced: [kept, remembered], paidMinor: 2_400 },
  );
  expect(told).toMatchObject({
    kind: 'lost-order',
    story: [
      { atMs: 110, actor: 'fault', text: { en: 'kill account-1' } },
      {
        atMs: 200,
        text: { en: 'The customer orders 1 × MUG for €24.00', zh: '顾客订购 1 × MUG，价格 €24.00' },
        idempotencyKey: 'load-a-2',
        answer: { en: `201 confirmed as order ${remembered}, after 20 ms, from order-1` },
      },
    ],
    books: [{ en: `Order ${remembered} does not exist.` }],
    orders: [
      { id: remembered, moments: [{ atUs: (beginsAtEpochMs + 110) * 1_000, text: 'kill account-1' }] },
    ],
  });
});

test('a damaged order finds its request, although no answer has named it', async () => {
  const id = idAt(310);
  const told = await choose(
    '{ figure: damaged-orders, max: 0 }',
    { 'damaged-orders': 1 },
    {
      requests: [0, 3, 6].map(refused),
      stored: [storedOrder(id, 'REJECTED')],
      paidMinor: 2_400,
      damagedOrderIds: new Set([id]),
    },
  );
  expect(told.story.at(-1)).toMatchObject({
    idempotencyKey: 'load-a-3',
    answer: { en: expect.stringMatching(/^409 participant-unavailable/) },
  });
  expect(english(told.books)).toEqual([
    `Order ${id} is REJECTED, with a total of €24.00 (protocol: saga).`,
    'In all, this customer has paid €24.00 for confirmed orders that cost €0.00: €24.00 too much.',
  ]);
  expect(told.orders[0].caption.en).toMatch(/none, because/);
});

test('an invariant that only quotes an order gets that order as its case', async () => {
  const [healthy, quoted] = [idAt(5), idAt(105)];
  const violated = [{ name: 'no early parcel', expected: '0', actual: `the parcel of order ${quoted}` }];
  const told = await choose(
    '{ invariants: hold }',
    {},
    {
      requests: [healthy, quoted].map((orderId, number) => request(number, { orderId })),
      stored: [healthy, quoted].map((id) => storedOrder(id, 'CONFIRMED')),
      paidMinor: 4_800,
      violated,
    },
    { invariants: { ok: false, count: 1, broken: ['no early parcel'] } },
  );
  expect(told).toMatchObject({ kind: 'damaged-order', orders: [{ id: quoted }] });
  expect(told.books.at(-1).en).toBe('The order breaks the invariant “no early parcel”.');
});

test('a double charge shows the key and the answer of each attempt', async () => {
  const [first, second] = [idAt(105), idAt(505)];
  const earlier = [{ reason: '202', isUnknown: true, tookMs: 300, retriedAtMs: 500, orderId: first }];
  const told = await choose(
    '{ figure: double-charges, max: 0 }',
    { 'double-charges': 1 },
    {
      requests: [request(1, { earlier, doneMs: 520, orderId: second })],
      stored: [first, second].map((id) => storedOrder(id, 'CONFIRMED')),
      paidMinor: 4_800,
      retry: { key: 'new' },
      chargedKeys: ['load-a-1', 'load-a-1.2'],
    },
  );
  expect(told.title.en).toBe('One purchase was charged twice, for €48.00 in all');
  expect(
    told.story.flatMap(({ idempotencyKey, answer: got }) => (got ? `${idempotencyKey}: ${got.en}` : [])),
  ).toEqual([
    `load-a-1: 202 pending as order ${first}, after 300 ms`,
    `load-a-1.2: 201 confirmed as order ${second}, after 20 ms, from order-1`,
  ]);
  expect(told.cause.en).toMatch(/^Cause: [^;]* the keys load-a-1 and load-a-1\.2 for different orders\.$/);
  expect(told.books[1].en).toContain(`Order ${second} (key load-a-1.2) is CONFIRMED`);
});

test('a double charge during a fault is preferred to a later double charge in its backlog', async () => {
  const earlier = [{ reason: '202', isUnknown: true, tookMs: 30, retriedAtMs: 150 }];
  const told = await choose(
    '{ figure: double-charges, max: 0 }',
    { 'double-charges': 2 },
    {
      requests: [request(1, { earlier, doneMs: 190 }), request(8, { earlier, doneMs: 900 })],
      retry: { key: 'new' },
      chargedKeys: ['load-a-1', 'load-a-1.2', 'load-a-8', 'load-a-8.2'],
    },
  );
  expect(told.story.flatMap(({ idempotencyKey }) => idempotencyKey ?? [])).toEqual([
    'load-a-1',
    'load-a-1.2',
  ]);
});

test.each([
  ['{ figure: p50, max: 1ms }', { p50: 40 }, 'This request took 40 ms'],
  ['{ figure: success-rate, min: 99% }', { 'success-rate': 66 }, 'This request did not succeed'],
  // No request explains that a figure is too good, or that a check holds.
  ['{ figure: p50, min: 1s }', { p50: 40 }, undefined],
  ['{ figure: p50, max: 1s }', { p50: 40 }, undefined],
  ['{ figure: requests, min: 9 }', { requests: 3 }, undefined],
])('%s with %j has the case %p', async (check, figures, title) => {
  const requests = [refused(0), request(1, { doneMs: 140 }), request(2, { doneMs: 900 })];
  expect((await choose(check, figures, { requests, orders: undefined }))?.title.en).toBe(title);
});

test("a test shopper's story has the order in question and the last answers, but no token", async () => {
  const id = idAt(205);
  const exchange = (dueMs, route, status, body, key) => ({
    dueMs,
    doneMs: dueMs + 5,
    line: route,
    key,
    reply: { route, status, body, servedBy: 'a-1' },
  });
  const account = { id: accountId, owner: 'o', balanceMinor: 500 };
  const exchanges = [
    exchange(200, 'POST /api/orders', 201, storedOrder(id, 'CONFIRMED'), 'k'),
    exchange(250, 'POST /api/orders', 201, storedOrder(idAt(255), 'CONFIRMED'), 'unrelated'),
    exchange(280, 'GET /api/health', 200),
    exchange(300, 'POST /api/tokens', 201, { token: 'secret' }),
    exchange(400, 'GET /api/orders/x', 404),
    exchange(500, 'GET /api/accounts/x', 200, account),
  ];
  const command = { checks: [{ code: 'books', text: 'books', verdict: 'fails', observed: '' }] };
  const testimony = { difference: { text: 'no debit', orderId: id }, exchanges };
  const told = await choose('', {}, { requests: [], testimony, damagedOrderIds: new Set([id]) }, { command });
  expect(told).toMatchObject({ kind: 'wrong-answer', orders: [{ id }] });
  expect(english(told.story.flatMap((line) => line.answer ?? []))).toEqual([
    `201, after 5 ms, from a-1: order ${id} (1 × MUG) is CONFIRMED, with a total of €24.00`,
    '200, after 5 ms, from a-1',
    '201, after 5 ms, from a-1',
    '404, after 5 ms, from a-1',
    '200, after 5 ms, from a-1: the balance is €5.00',
  ]);
  expect(JSON.stringify(told)).not.toContain('secret');
});

test('the diagram of a stale read has the order and the read', async () => {
  const id = idAt(205);
  const example = {
    sku: 'MUG',
    placed: { id, servedBy: 'order-1', idempotencyKey: 'k' },
    orderedAtMs: 200,
    readAtMs: 220,
    answeredAtMs: 230,
    answer: { status: 404, servedBy: 'order-1', headers: new Headers({ 'x-read-from': 'postgres-2' }) },
  };
  const told = await choose(
    '{ figure: stale-reads, max: 0% }',
    { 'stale-reads': 100 },
    { requests: [], traced: [id], ownReads: { all: 1, stale: 1, example } },
  );
  expect(told.story.at(-1).answer.en).toBe('404, after 10 ms, from order-1, read from postgres-2');
  expect(drawDiagram(told.orders[0].events)).toMatch(/order ─+▶.*201 confirmed[^┄]* read ─+▶.*404 stale/s);
});
