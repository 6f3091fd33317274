import { expect, it } from '@jest/globals';
import { SalesTally } from './sales-tally.js';

const confirmed = { kind: 'answer', status: 200, body: { status: 'CONFIRMED' } };

function newTally() {
  const shop = { stage: 1, answer: confirmed, sales: undefined };
  const tally = new SalesTally(
    () => shop.stage,
    (sales) => (shop.sales = sales),
  );
  const nextReading = async () => {
    tally.endSecond();
    await new Promise(setImmediate);
    tally.endSecond();
    await new Promise(setImmediate);
    return shop.sales.firstOrder;
  };
  tally.countOrder('first', async () => shop.answer);
  return { shop, tally, nextReading };
}

it('keeps counting, and finds the first order, at a later stage', async () => {
  const { shop, tally, nextReading } = newTally();
  shop.stage = 10;
  tally.countSimulatedOrder();
  tally.countOrder('second', async () => confirmed);
  for (const outcome of ['success', 'failure', 'timeout']) tally.countRequest(outcome);
  expect(await nextReading()).toEqual({ id: 'first', placedAtStage: 1, state: 'confirmed', readAtStage: 10 });
  expect(shop.sales).toMatchObject({ confirmedOrders: 3, failedRequests: 2 });
  expect(shop.sales.seconds[0]).toEqual({ success: 1, failure: 1, timeout: 1 });
});

it('remembers the stage of the latest failure', () => {
  const { shop, tally } = newTally();
  shop.stage = 3;
  tally.countRequest('timeout');
  shop.stage = 5;
  tally.countRequest('success');
  tally.endSecond();
  expect(shop.sales.lastFailureStage).toBe(3);
});

it('counts the failures from stage 4 on, also while no stage responds', () => {
  const { shop, tally } = newTally();
  for (const stage of [3, undefined, 4, undefined]) {
    shop.stage = stage;
    tally.countRequest('failure');
  }
  tally.endSecond();
  expect(shop.sales).toMatchObject({ failedRequests: 4, failedBehindBalancer: 2 });
});

it.each([
  ['lost', { kind: 'answer', status: 404, body: { status: 404 } }],
  ['lost', { kind: 'answer', status: 200, body: { status: 'REJECTED' } }],
  ['unanswered', { kind: 'answer', status: 503, body: { status: 503 } }],
  ['unanswered', { kind: 'unknown', reason: 'ECONNREFUSED' }],
])('reports the first order as %s after %j', async (state, answer) => {
  const { shop, nextReading } = newTally();
  shop.answer = answer;
  expect(await nextReading()).toMatchObject({ state });
});
