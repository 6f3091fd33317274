import { expect, test } from '@jest/globals';
import { inspectRemoteShop } from './inspect-remote-shop.js';

test('lists the planned processes that are no members, and the servers as the services see them', async () => {
  const servers = { redis: 'down', 'store-1': 'responding', 'store-2': 'silent' };
  const planned = [
    { name: 'order-1', service: 'order', pulse: { name: 'order-1', servers } },
    { name: 'order-2', service: 'order' },
    // With an autoscaler, the topology has another name for the only planned instance.
    { name: 'search', service: 'search' },
  ];
  const members = ['order-1', 'search-1'].map((name) => ({ name, state: 'alive' }));
  const found = await inspectRemoteShop({
    members: { find: async () => ({ members }) },
    database: { findAll: async () => [] },
    processes: { list: async () => planned },
  });
  expect(found.map(({ name, state }) => `${name} ${state}`)).toEqual([
    'order-1 ready',
    'order-2 down',
    'redis down',
    'search-1 ready',
    'store-1 ready',
    'store-2 unready',
  ]);
});
