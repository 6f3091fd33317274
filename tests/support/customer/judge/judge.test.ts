/** Each test writes a short history by hand: first with a true answer, and then with the same answer made wrong. */
import { beforeEach, expect, it } from '@jest/globals';
import type { Exchange, History } from '../history.js';
import { judge } from './judge.js';

let history: History;
let nowMs: number;

const account = '/api/accounts/ann';
const product = '/api/products/MUG';
const location = '/api/orders/1';
const body = { items: [{ sku: 'MUG', quantity: 1 }] };
const view = (status: string, protocol = 'tcc') => ({
  status,
  protocol,
  items: [{ sku: 'MUG', quantity: 1, priceMinor: 100 }],
  totalMinor: 100,
});

/** Appends a request that begins after all earlier requests have ended. */
function add(exchange: Partial<Exchange>): void {
  const period = { startedAtMs: (nowMs += 10), endedAtMs: (nowMs += 10) };
  const session = { customer: 'ann', accountId: 'ann', sessionSinceMs: 0, sentToken: true, gotToken: true };
  history.exchanges.push({
    method: 'GET',
    path: '',
    status: 200,
    answer: {},
    ...session,
    ...period,
    ...exchange,
  });
}

function order(status: number, answer: object, code?: string): void {
  add({ method: 'POST', path: '/api/orders', key: 'K', body, status, code, location, answer: { ...answer } });
}

/** Returns the rules that the history violates with one more request. */
function rulesWith(next: () => void): string[] {
  const { length } = history.exchanges;
  next();
  const rules = judge(history).violations.map(({ rule }) => rule);
  history.exchanges.length = length;
  return rules;
}

const balance = (balanceMinor: number, consistency: string) => () =>
  add({ path: account, consistency, answer: { balanceMinor } });

beforeEach(() => {
  [history, nowMs] = [{ exchanges: [], events: [] }, 0];
  add({ method: 'POST', path: '/api/accounts', body: { openingBalanceMinor: 500 }, status: 201 });
  add({
    method: 'POST',
    path: '/control/products',
    body: { sku: 'MUG', priceMinor: 100, available: 5 },
    status: 201,
  });
});

it.each(['strong', 'read-your-writes', 'causal'])(
  'requires the debit at the level %s after a polled CONFIRMED',
  (level) => {
    order(202, view('PENDING'));
    expect([400, 500].flatMap((minor) => rulesWith(balance(minor, level)))).toEqual([]);
    add({ path: location, answer: view('CONFIRMED') });
    expect(rulesWith(balance(400, level))).toEqual([]);
    expect(rulesWith(balance(500, level))).toEqual(['wrong-amount']);
  },
);

it('allows an eventual read every state of the past, but no state that never existed', () => {
  order(201, view('CONFIRMED'));
  expect(rulesWith(balance(500, 'eventual'))).toEqual([]);
  expect(rulesWith(balance(300, 'eventual'))).toEqual(['wrong-amount']);
});

it('forbids a monotonic read to go back', () => {
  order(201, view('CONFIRMED'));
  expect(rulesWith(balance(500, 'monotonic'))).toEqual([]);
  balance(400, 'monotonic')();
  expect(rulesWith(balance(500, 'monotonic'))).toEqual(['wrong-amount']);
});

it('allows a saga to show a step before its compensation, and 2PC never', () => {
  const seenMeanwhile = (protocol: string) => () => {
    order(202, view('PENDING', protocol));
    add({ path: product, consistency: 'strong', answer: { available: 4 } });
    order(409, { order: view('REJECTED', protocol) }, 'participant-unavailable');
  };
  expect([rulesWith(seenMeanwhile('saga')), rulesWith(seenMeanwhile('2pc'))]).toEqual([[], ['wrong-amount']]);
});

it('forbids an effect after REJECTED, and after a promise of no effect', () => {
  const afterPromise = () => {
    add({ method: 'POST', path: '/api/orders', key: 'K', body, status: 503, code: 'no-primary' });
    add({ path: product, consistency: 'strong', answer: { available: 4 } });
  };
  expect(rulesWith(afterPromise)).toEqual(['wrong-amount']);
  order(409, { order: view('REJECTED', 'saga') }, 'participant-unavailable');
  expect(rulesWith(balance(400, 'strong'))).toEqual(['wrong-amount']);
});

it.each(['unknown-sku', 'out-of-stock', 'insufficient-funds'])(
  'rejects %s without a moment at which it was true',
  (code) => {
    expect(rulesWith(() => order(409, { order: view('REJECTED') }, code))).toEqual(['false-refusal']);
  },
);

it('allows session-lost only after a failover that can lose writes', () => {
  const lost = () => add({ path: account, status: 409, code: 'session-lost' });
  expect(rulesWith(lost)).toEqual(['false-refusal']);
  history.events.push({ kind: 'loss', startedAtMs: nowMs, endedAtMs: nowMs + 1 });
  expect(rulesWith(lost)).toEqual([]);
});

it('allows a final status to change only by a repair', () => {
  order(201, view('CONFIRMED', '3pc'));
  const undone = () => add({ path: location, consistency: 'strong', answer: view('REJECTED', '3pc') });
  expect(rulesWith(undone)).toContain('outcome-changed');
  history.events.push({ kind: 'repair', id: '1', startedAtMs: nowMs, endedAtMs: nowMs });
  expect(rulesWith(undone)).toEqual([]);
});

it('finds a key that has created two orders', () => {
  order(201, view('CONFIRMED'));
  const again = () =>
    add({
      method: 'POST',
      path: '/api/orders',
      key: 'K',
      body,
      status: 201,
      location: '/api/orders/2',
      answer: view('CONFIRMED'),
    });
  expect(rulesWith(again)).toEqual(['key-used-twice']);
});
