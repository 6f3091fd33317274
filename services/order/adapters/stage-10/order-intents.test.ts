import { expect, it } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import { systemClock } from '#transactions/runtime/clock.js';
import { OrderIntents } from './order-intents.js';

const orderOf = (id: string) =>
  ({ id, accountId: 'a', idempotencyKey: id, items: [], status: 'PENDING', totalMinor: 0 }) as never;

/** Lets an order pass its deadline behind an insert that occupies the only connection, and then ends with `result`. */
async function waitBehindInsert(result: () => Promise<unknown[]>) {
  let nowMs = 0;
  let waiting: Promise<unknown> | undefined;
  const run = () => {
    waiting ??= intents.add(orderOf('second'), 100).catch((error: Problem) => error.code);
    nowMs = 100;
    return result();
  };
  const intents = new OrderIntents({ poolSize: 1, run } as never, { ...systemClock, nowMs: () => nowMs });
  await Promise.allSettled([intents.add(orderOf('first'), 100)]);
  return waiting;
}

it('reports an order that has waited for a busy database as late', async () => {
  expect(await waitBehindInsert(() => Promise.resolve([]))).toBe('late');
});

it('names the missing primary to an order that has waited for a lost database', async () => {
  expect(await waitBehindInsert(() => Promise.reject(new Problem('upstream-unavailable')))).toBe(
    'no-primary',
  );
});
