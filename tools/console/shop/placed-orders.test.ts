import { describe, expect, it } from '@jest/globals';
import type { Attempt, PlaceOrder } from '#contract/console/shop.js';
import { PlacedOrders } from './placed-orders.js';

const gid = '01a283f5-70f9-751b-8a5f-5bb268b0f9df';
const order: PlaceOrder = {
  key: '6c1f2f3c-52a6-4a4e-9d9e-1f0f2c5f7d10',
  items: [{ sku: 'MUG-BLU-1', quantity: 2 }],
  protocol: '2pc',
};
const pending: Attempt = { ended: 'response', afterMs: 5, status: 202, orderId: gid, orderStatus: 'PENDING' };
const confirmed: Attempt = { ...pending, status: 200, orderStatus: 'CONFIRMED' };

describe('the orders that a console has placed', () => {
  it('lists an order from its id on, and measures the wait for its outcome', () => {
    let nowMs = 1_000;
    const placed = new PlacedOrders(() => nowMs);
    placed.begin(order, 10);
    expect(placed.latest()).toEqual([]);

    nowMs += 2_000;
    const first = { request: 'order', sentAtMs: 2_995, endedAtMs: 3_000, outcome: 'timeout', status: 202 };
    placed.attemptEnded(order.key, pending);
    expect(placed.latest()).toEqual([
      {
        gid,
        atMs: 1_000,
        stage: 10,
        items: order.items,
        protocol: '2pc',
        outcome: 'timeout',
        calls: [first],
      },
    ]);

    nowMs += 500;
    placed.attemptEnded(order.key, confirmed);
    nowMs += 500;
    placed.attemptEnded(order.key, confirmed);
    expect(placed.find(gid)).toMatchObject({
      outcome: 'success',
      waitedMs: 2_500,
      calls: [first, { request: 'retry', endedAtMs: 3_500, outcome: 'success' }],
    });
  });

  it('counts the wait from the first attempt of an order', () => {
    let nowMs = 0;
    const placed = new PlacedOrders(() => nowMs);
    placed.begin(order, 10);
    placed.attemptEnded(order.key, { ended: 'no-response', afterMs: 2_400 });
    nowMs = 3_000;
    placed.begin(order, 10);
    nowMs = 3_100;
    placed.attemptEnded(order.key, confirmed);
    expect(placed.latest()).toEqual([expect.objectContaining({ atMs: 0, waitedMs: 3_100 })]);
  });

  it('lists the latest order first, also if an earlier one ends later', () => {
    const placed = new PlacedOrders();
    for (const key of ['first', 'second']) placed.begin({ ...order, key }, 10);
    for (const key of ['second', 'first']) placed.attemptEnded(key, { ...confirmed, orderId: key });
    expect(placed.latest().map((one) => one.gid)).toEqual(['second', 'first']);
  });

  it('keeps the latest orders only', () => {
    const placed = new PlacedOrders();
    for (let index = 0; index < 200; index += 1) {
      const key = `key-${index}`;
      placed.begin({ ...order, key }, 10);
      placed.attemptEnded(key, { ...confirmed, orderId: `order-${index}` });
    }
    expect(placed.latest().length).toBeLessThan(100);
    expect(placed.latest()[0]?.gid).toBe('order-199');
  });
});
