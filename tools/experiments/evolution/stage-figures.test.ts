import { expect, test } from '@jest/globals';
import type { LoadPlan } from '#load/load-plan.js';
import { newCounts } from '#load/load-result.js';
import { figuresOf } from './stage-figures.js';

const order = { name: 'order', weight: 1, method: 'POST', paths: [], expected: [201, 409] } as const;
const browse = { name: 'browse', weight: 1, method: 'GET', paths: [], expected: [200] } as const;
const plan = { kinds: [browse, order], durationMs: 1_000 } as unknown as LoadPlan;

function figuresForTest(responses: readonly (readonly [kind: number, status: number, doneMs: number])[]) {
  const log = responses.map(([kind, status, doneMs], number) => {
    return { number, kind, status, dueMs: 0, sentMs: 0, doneMs };
  });
  return figuresOf({ plan, total: newCounts(), log, schedule: { kind: 'kept', text: '' } }, 300);
}

test('measures the time without a confirmed order after the fault', () => {
  const { maxGapMs, confirmed } = figuresForTest([
    [1, 201, 50],
    [1, 201, 250],
    // Neither a read nor a rejection confirms an order.
    [0, 200, 400],
    [1, 409, 500],
    [1, 201, 850],
    [1, 201, 860],
  ]);
  expect(maxGapMs).toBe(600);
  expect(confirmed).toEqual([1, 0, 1, 0, 0, 0, 0, 0, 2, 0]);
});

test('without an order after the fault, the gap lasts until the end of the load', () =>
  expect(figuresForTest([[1, 201, 250]]).maxGapMs).toBe(750));
