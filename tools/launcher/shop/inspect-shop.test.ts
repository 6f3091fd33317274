import { expect, test } from '@jest/globals';
import { lacksActiveCoordinator, listMissing, type ShopStatus } from './inspect-shop.js';

type Process = ShopStatus['processes'][number];

function process(name: string, role?: string, kind = 'service'): Process {
  return { name, kind, pid: 1, port: 1, state: 'ready', memoryBytes: 0, ...(role !== undefined && { role }) };
}

test('a shop with coordinators needs an active one', () => {
  const standby = [process('coordinator-1', 'standby'), process('database-failover-1', 'active')];
  expect(lacksActiveCoordinator([...standby, process('coordinator-2')])).toBe(true);
  expect(lacksActiveCoordinator([...standby, { ...process('coordinator-2'), term: 3 }])).toBe(false);
});

test('a shop without coordinators needs none', () => {
  expect(
    lacksActiveCoordinator([process('monolith'), process('coordinator-postgres', undefined, 'postgres')]),
  ).toBe(false);
});

test('a planned process that does not run is missing', () => {
  const targets = [process('order-1'), process('order-2')];
  expect(listMissing({ acts: { targets }, processes: [process('order-1')] })).toEqual([process('order-2')]);
});
