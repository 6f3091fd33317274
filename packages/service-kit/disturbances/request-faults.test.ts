import { expect, test } from '@jest/globals';
import { RequestFaults } from './request-faults.js';

const forMs = 60_000;

const admit = (faults: RequestFaults, count: number) =>
  Promise.all(Array.from({ length: count }, () => faults.admit()));

test.each([0.01, 0.25, 0.5, 1])('fail hits the share %d, also of every second request', async (share) => {
  const faults = new RequestFaults();
  const id = faults.add({ act: 'fail', forMs, share });
  const admitted = await admit(faults, 1_000);
  const rejected = admitted.filter((one) => !one).length;
  const ofEven = admitted.filter((one, index) => !one && index % 2 === 0).length;
  expect(Math.abs(rejected - 1_000 * share)).toBeLessThanOrEqual(2);
  expect(Math.abs(ofEven - 500 * share)).toBeLessThanOrEqual(2);
  expect(faults.end(id)).toBe(rejected);
});

test('each fault ends on its own, and keeps its count', async () => {
  const faults = new RequestFaults();
  const slow = faults.add({ act: 'slow', forMs, byMs: 1, share: 1 });
  const fail = faults.add({ act: 'fail', forMs, share: 1 });
  expect(await admit(faults, 2)).toEqual([false, false]);
  expect(faults.end(fail)).toBe(2);
  expect(await admit(faults, 1)).toEqual([true]);
  expect([faults.end(slow), faults.end(fail), faults.end('other')]).toEqual([3, 2, undefined]);
  expect(faults.isActive).toBe(false);
});

test('the number of active faults is limited', () => {
  const faults = new RequestFaults();
  const add = () => faults.add({ act: 'fail', forMs, share: 1 });
  for (let count = 0; count < 100; count++) add();
  expect(add).toThrow('At most 100');
  faults.end(undefined);
});
