import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { StoreServers } from '../../../../bench/store/store-servers.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { KubernetesForTest } from '../kubernetes-for-test.js';

jest.setTimeout(180_000);
const deadlineMs = 60_000;

/** Kubernetes keeps all its objects in the store, as it would in etcd. */
describe('Kubernetes on the store', () => {
  const store = new StoreServers('store');
  const kubernetes = new KubernetesForTest();
  const kubectl = kubernetes.kubectl.bind(kubernetes);

  beforeAll(async () => {
    await store.start();
    await kubernetes.start(store.urls);
  });
  afterAll(() => {
    kubernetes.stop();
    store.stop();
  });

  it('creates, updates, lists, watches and deletes objects', async () => {
    const seen = kubernetes.watch('configmaps', '--output=jsonpath={.metadata.name} {.data.price}{"\\n"}');
    await kubectl('create', 'configmap', 'apple', '--from-literal=price=1');
    await waitUntil('the new object', deadlineMs, () => seen().includes('apple 1') || undefined);
    await kubectl('patch', 'configmap', 'apple', '--patch={"data":{"price":"2"}}');
    await waitUntil('the change', deadlineMs, () => seen().includes('apple 2') || undefined);
    expect(await kubectl('get', 'configmaps', '--output=name')).toContain('configmap/apple');
    await kubectl('delete', 'configmap', 'apple');
    expect(await kubectl('get', 'configmaps', '--output=name')).not.toContain('configmap/apple');
  });

  it("its controllers create the pods of a deployment, also after the death of the store's leader", async () => {
    const hasPods = (count: number): Promise<true> =>
      waitUntil(`${count} pods`, deadlineMs, async () => {
        const pods = await kubectl('get', 'pods', '--output=name').catch(() => '');
        return pods.split('\n').length === count || undefined;
      });
    await kubectl('create', 'deployment', 'web', '--image=web', '--replicas=3');
    await hasPods(3);
    store.kill((await store.findLeader()) ?? '');
    await waitUntil('a change', deadlineMs, async () =>
      kubectl('scale', 'deployment', 'web', '--replicas=5').then(
        () => true,
        () => undefined,
      ),
    );
    await hasPods(5);
  });
});
