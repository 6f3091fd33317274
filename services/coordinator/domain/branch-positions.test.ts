import { expect, test } from '@jest/globals';
import { BranchPositions } from './branch-positions.js';

const branch = { participant: 'shop', action: 'work', payload: {}, routingKey: '' };
const transaction = {
  gid: 'order-1',
  protocol: 'saga',
  branches: [branch, branch],
  correlationId: '',
} as const;

test.each([
  [
    [0, 1],
    ['at 0', 'at 1'],
  ],
  [[1, 1], []],
])('the reports of the branches %j give the positions %j', async (branches, expected) => {
  const positions = new BranchPositions();
  positions.note('order-1', 0, 'before the request');
  const collected = await positions.collect(transaction, async () => {
    for (const index of branches) positions.note('order-1', index, `at ${index}`);
    return 'ended';
  });
  expect(collected).toEqual(['ended', expected]);
});
