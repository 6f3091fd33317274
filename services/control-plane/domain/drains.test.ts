import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Drains } from './drains.js';

function newDrains() {
  const drained = new Set<string>();
  const drains = new Drains({
    drain: (name, draining) => void drained[draining ? 'add' : 'delete'](name),
  });
  const begin = (forMs?: number) => (drains.begin('order-1', forMs) as { id?: string }).id;
  return { drained, drains, begin };
}

test('a member is drained until the last of its drains has ended', async () => {
  const { drained, drains, begin } = newDrains();
  const long = begin(60_000);
  begin(1);
  drains.end('order-1', long);
  expect(drained.size).toBe(1);
  // Timers fire in order.
  await delay(2);
  expect(drained.size).toBe(0);
});

test('a drain without a time limit outlasts one with a limit', () => {
  const { drained, drains, begin } = newDrains();
  begin();
  drains.end('order-1', begin(60_000));
  expect(drained.size).toBe(1);
  drains.end('order-1', undefined);
  expect(drained.size).toBe(0);
});
