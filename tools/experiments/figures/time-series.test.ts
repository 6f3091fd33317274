import { expect, test } from '@jest/globals';
import { plainPositions } from '#database/consistency/cluster-for-test.js';
import { SessionTokens } from '#database/consistency/session-token.js';
import { unplacedLsn } from '#database/consistency/current-wal.js';
import { measureFigure } from './catalogue.js';
import { timeSeriesOf } from './time-series.js';
import type { Observation, Request } from './observation.js';

const tokens = new SessionTokens('k'.repeat(64));

function order(orderId: string, dueMs: number, epoch: number, lsn = 1n): Request {
  const positions = plainPositions({ epoch, lsn }, { epoch, lsn });
  const session = tokens.issue({ account: undefined, positions, wroteAtMs: 0 });
  const response = { outcome: 'success', status: 201, servedBy: 'order-1', orderId, session } as const;
  return { number: dueMs, kind: 0, client: 0, dueMs, doneMs: dueMs + 100, ...response };
}

const observe = (...requests: Request[]): Observation => ({
  load: { plan: { durationMs: 750, kinds: [{ name: 'order', expected: [201] }] }, requests },
  orders: new Map(['kept', 'unpaid', 'unplaced'].map((id) => [id, 'CONFIRMED'])),
  damagedOrderIds: new Set(['unpaid', 'lost']),
});

test('a time series has the lost and the damaged orders, and the orders of each primary at their response', () => {
  const seen = observe(
    order('kept', 0, 1),
    order('lost', 200, 1),
    order('unpaid', 300, 2),
    order('unplaced', 700, 2, unplacedLsn),
  );
  expect(timeSeriesOf(seen, [])).toMatchObject({
    lost: [1, 0, 0],
    damaged: [0, 1, 0],
    primaries: [
      { epoch: 1, counts: [1, 1, 0], lost: [0, 1, 0] },
      { epoch: 2, counts: [0, 1, 0], lost: [0, 0, 0], damaged: [0, 1, 0] },
      { epoch: null, counts: [0, 0, 1], lost: [0, 0, 0] },
    ],
  });
});

test('a time series without harm and with one primary has none of these', () => {
  const { lost, damaged, primaries } = timeSeriesOf(observe(order('kept', 0, 1)), []);
  expect([lost, damaged, primaries]).toEqual([undefined, undefined, undefined]);
});

test('the failure rate of an instance counts only its own responses', () => {
  const refused = { ...order('', 100, 1), outcome: 'failure', status: 503, servedBy: 'order-2' } as const;
  const seen = observe(order('kept', 0, 1), refused);
  const rates = ['order-1', 'order-2', 'order', 'order-3'].map((of) =>
    measureFigure({ figure: 'failure-rate', of }, seen),
  );
  expect(rates).toEqual([0, 100, 50, null]);
});
