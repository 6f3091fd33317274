import { expect, test } from '@jest/globals';
import { OrderedPauses } from './ordered-pauses.js';

test('a pause is listed until it ends, or its process is killed', () => {
  let nowMs = 0;
  const pauses = new OrderedPauses(() => nowMs);
  pauses.add('order-1', 5_000);
  pauses.add('order-2', 5_000);
  pauses.remove('order-2');
  nowMs = 2_000;
  expect(pauses.list()).toEqual([
    { id: 'pause order-1', verb: 'pause', what: 'pause', where: 'order-1', leftMs: 3_000, cannotHeal: true },
  ]);
  nowMs = 5_000;
  expect(pauses.list()).toEqual([]);
});
