import { expect, test } from '@jest/globals';
import { measureFigure } from './catalogue.js';
import type { Figure } from './figure.js';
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
  [{ figure: 'outage' }, 2_550],
  [{ figure: 'outage', scenario: ['order'] }, 3_550],
  [{ figure: 'share', of: 'inventory-2' }, 40],
  [{ figure: 'share', of: 'inventory-3' }, 0],
  [{ figure: 'share', of: 'account-1' }, null],
  [{ figure: 'share', of: 'order' }, 37.5],
  [{ figure: 'confirmed-orders' }, 2],
  [{ figure: 'lost-orders' }, 1],
  [{ figure: 'half-done-orders' }, 1],
  [{ figure: 'stale-reads' }, null],
])('%j is %j', (figure, value) => {
  expect(measureFigure(figure, seen)).toBe(value);
});
