import { expect, it, jest } from '@jest/globals';
import { Kubectl } from './kubectl.js';
import { Release } from './release.js';

const template = { spec: { volumes: [{ name: 'secrets', secret: { secretName: 'shop' } }] } };
const newObject = (kind, name, spec, status) => ({
  kind,
  metadata: { name, namespace: 'shop', labels: { 'app.kubernetes.io/component': name } },
  spec,
  status,
});

it('names the workloads that have fewer ready pods than they should', async () => {
  const items = [
    newObject('Service', 'front-door', {}, { loadBalancer: {} }),
    newObject('StatefulSet', 'order', { replicas: 2, template }, { readyReplicas: 2 }),
    newObject('StatefulSet', 'store', { replicas: 3 }, { readyReplicas: 2 }),
    // Kubernetes omits a count of 0.
    newObject('Deployment', 'redis', { replicas: 1 }, {}),
  ];
  const run = jest
    .spyOn(Kubectl.prototype, 'run')
    .mockResolvedValue(JSON.stringify({ items, data: { 'admin-token': btoa('token') } }));
  const release = await Release.find('shop').finally(() => run.mockRestore());
  expect(release.shortWorkloads).toEqual([
    { name: 'store', ready: 2, wanted: 3 },
    { name: 'redis', ready: 0, wanted: 1 },
  ]);
});
