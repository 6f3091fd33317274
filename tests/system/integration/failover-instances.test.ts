import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { setTimeout as wait } from 'node:timers/promises';
import {
  newDatabaseFailover,
  type DatabaseFailover,
  type WatchedCluster,
} from '#services/database-failover/new-database-failover.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { believedEpoch } from './database-failover-for-test.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';
import { StoreClusterForTest } from './store-cluster-for-test.js';

const deadlineMs = 60_000;
const pollMs = 50;

/** Two instances of the database failover with a real store and real servers. */
type Instance = WatchedCluster & Pick<DatabaseFailover, 'leadership'>;

describe('two instances of the database failover', () => {
  let cluster: ClusterForTest;
  let store: StoreClusterForTest;
  const instances: Instance[] = [];

  beforeAll(async () => {
    [cluster, store] = await Promise.all([ClusterForTest.start(1), StoreClusterForTest.start()]);
    await cluster.create('shop');
    for (const name of ['failover-1', 'failover-2']) instances.push(start(name));
  }, deadlineMs);

  afterAll(async () => {
    for (const instance of [...instances]) stop(instance);
    await store.close();
    await cluster.remove();
  }, deadlineMs);

  function start(address: string): Instance {
    const { clusters, leadership } = newDatabaseFailover(
      {
        database: cluster.failoverConfig(),
        databaseFailover: {
          recordPath: cluster.recordPath,
          replicationMembers: [],
          synchronous: 'none',
          failover: 'hot',
          patience: 1,
        },
        store: { urls: store.urls, password: undefined },
      },
      newMetricsForTest(),
      silent,
      {
        address,
        askOthers: () =>
          Promise.resolve(instances.every((one) => one === instance || one.leadership?.promise() !== false)),
      },
    );
    const instance: Instance = { ...clusters[0], leadership };
    instance.controller.start();
    instance.leadership?.start();
    return instance;
  }

  function stop(instance: Instance): void {
    instance.controller.stop();
    void instance.leadership?.stop();
    instances.splice(instances.indexOf(instance), 1);
  }

  const findActive = (): Promise<Instance> =>
    waitUntil('an active instance', deadlineMs, () =>
      instances.find(({ leadership }) => leadership?.isActive()),
    );

  const hasLease = async (): Promise<boolean> => (await believedEpoch(cluster, 'postgres-1')) === 1;

  /** Whether services could write all the time. */
  async function keepsLease(forMs: number): Promise<boolean> {
    const endsAtMs = performance.now() + forMs;
    while (performance.now() < endsAtMs) {
      if (!(await hasLease())) return false;
      await wait(pollMs);
    }
    return true;
  }

  it(
    'take over from each other, and the primary remains writable',
    async () => {
      const active = await findActive();
      await waitUntil('a lease', deadlineMs, () => active.operator.show().primary ?? undefined);
      stop(active);
      const kept = keepsLease(4_000);
      const successor = await findActive();
      expect(successor).not.toBe(active);
      expect(await kept).toBe(true);
      expect(successor.controller.record).toMatchObject({ epoch: 1, primary: 'postgres-1', phase: 'steady' });
      instances.push(start('failover-3'));
    },
    deadlineMs,
  );

  it(
    'keep the primary writable without the store, and reject changes',
    async () => {
      // On a busy machine, a write can exceed its timeout.
      const active = await waitUntil('an instance that can write to the store', deadlineMs, async () => {
        const found = await findActive();
        await waitUntil('a lease', deadlineMs, () => found.operator.show().primary ?? undefined);
        return found.operator.setMode('hot').then(
          () => found,
          () => undefined,
        );
      });
      await Promise.all([store.stopMember(0), store.stopMember(1)]);
      const kept = keepsLease(4_000);
      await expect(active.operator.setMode('cold')).rejects.toThrow('cannot be written');
      expect(await kept).toBe(true);
    },
    deadlineMs,
  );
});
