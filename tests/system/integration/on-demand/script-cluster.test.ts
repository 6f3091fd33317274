import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { ClusterView } from '#services/database-failover/domain/describe-cluster.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { ScriptClusterForTest } from '../script-cluster-for-test.js';
import { deadlineMs } from '../script-for-test.js';

jest.setTimeout(300_000);

const describeOnLinux = process.platform === 'linux' ? describe : describe.skip;

describeOnLinux('the servers of the chart with a database failover (needs Linux)', () => {
  let cluster: ScriptClusterForTest;

  beforeEach(async () => {
    cluster = await ScriptClusterForTest.create();
  });
  afterEach(() => cluster.remove());

  /** Starts only the replicas, and resolves when the database failover has promoted a replica, or has given up. */
  async function startWithoutPrimary(): Promise<ClusterView> {
    const { epoch } = cluster.record;
    cluster.startFailover('flush');
    for (const replica of cluster.servers.slice(1)) await replica.start(cluster.address);
    return cluster.sees('a decision', (view) => {
      const areHeard = view.members.slice(1).every(({ role }) => role === 'replica');
      return view.epoch > epoch || (view.phase === 'stuck' && areHeard && view.waiting?.servers.length === 1);
    });
  }

  it('promotes no replica after a stage without replicas, until a replica has the writes of that stage', async () => {
    const [first, second] = cluster.servers;
    await cluster.start('flush');
    await cluster.killFailover();
    await Promise.all(cluster.servers.map((server) => server.stop()));
    await first.start();
    await first.admits('first', 'of-first');
    first.ask("CREATE TABLE orders AS SELECT 'mug' AS sku");
    await first.stop();

    expect(await startWithoutPrimary()).toMatchObject({ epoch: 1, waiting: { servers: ['postgres-1'] } });
    await first.start(cluster.address);
    expect(await cluster.isComplete()).toMatchObject({ epoch: 1 });
    await waitUntil(
      'the mark is gone',
      deadlineMs,
      () => !existsSync(first.inVolume('ran-alone')) || undefined,
    );

    first.signalPostmaster('SIGKILL');
    await first.says('ended with code 137');
    await first.says('has been cloned');
    expect(await cluster.isComplete()).toMatchObject({ epoch: 2, lossyFailovers: [] });
    expect(second.ask('TABLE orders')).toBe('mug');
    expect(first.output).not.toContain('keeps its former data');
  });

  it('keeps its primary if all containers restart with a record of the mode none', async () => {
    const [first, ...replicas] = cluster.servers;
    await cluster.start('none');
    await Promise.all(replicas.map((server) => server.stop()));
    first.ask("CREATE TABLE orders AS SELECT 'mug' AS sku");
    await cluster.killFailover();
    await first.stop();

    expect(await startWithoutPrimary()).toMatchObject({ epoch: 1 });
    await first.start(cluster.address);
    await cluster.sees('the configured mode', ({ synchronous }) => synchronous === 'flush');
    expect(await cluster.isComplete()).toMatchObject({ epoch: 1, primary: 'postgres-1' });
    expect(replicas.map((server) => server.ask('TABLE orders'))).toEqual(['mug', 'mug']);
    expect(first.output).not.toContain('is held back');
  });

  it('clones a replica that has stopped its replay', async () => {
    const [first, second] = cluster.servers;
    await cluster.start('flush');
    second.ask('SELECT pg_wal_replay_pause()');
    first.ask("CREATE TABLE orders AS SELECT 'mug' AS sku");
    await second.says('is stopped, to be cloned');
    await cluster.isComplete();
    expect(second.ask('TABLE orders')).toBe('mug');
    expect(cluster.record.cloneOrders).toEqual({ 'postgres-2': 1 });
  });
});
