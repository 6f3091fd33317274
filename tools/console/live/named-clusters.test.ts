import { expect, test } from '@jest/globals';
import { NamedClusters } from './named-clusters.js';

const planned = [
  { name: 'redis', service: 'redis', kind: 'redis', databases: [] },
  { name: 'postgres-1', service: 'postgres', kind: 'postgres', databases: [] },
];
const reporting = (...names: string[]) => ({
  now: { pulse: { servers: Object.fromEntries(names.map((name) => [name, 'responding'])) } },
});

test('the shared cluster stays as planned', () => {
  const clusters = new NamedClusters();
  clusters.learn([reporting('redis', 'postgres-1')]);
  expect(clusters.replaceShared(planned)).toEqual(planned);
});

test('reported clusters replace the shared one, and stay while their services are down', () => {
  const clusters = new NamedClusters();
  clusters.learn([reporting('orders-postgres-1'), reporting('redis', 'account-postgres')]);
  clusters.learn([{ now: undefined }]);
  expect(clusters.replaceShared(planned).map(({ name, service }) => [name, service])).toEqual([
    ['redis', 'redis'],
    ['account-postgres', 'account-postgres'],
    ['orders-postgres-1', 'orders-postgres'],
  ]);
});
