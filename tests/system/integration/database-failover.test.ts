import { runsAll } from '../../support/run/runs-all.js';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { timings } from '#protocols/failover/timings.js';
import { ClusterForTest } from './cluster-for-test.js';
import { askCluster, askService, believedEpoch, FailoverForTest } from './database-failover-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(240_000);

/** The database failover with a real primary and two real replicas, which the tests kill, pause and cut off. */
describe('the database failover', () => {
  let cluster: ClusterForTest;
  let failover: FailoverForTest;

  beforeEach(async () => {
    cluster = await ClusterForTest.start(2);
    await cluster.create('shop');
    failover = new FailoverForTest(cluster);
    failover.start();
    await failover.sees('a primary with two replicas', ({ primary, members }) => {
      return primary === 'postgres-1' && members.every(({ role }) => role !== 'unreachable');
    });
  });
  afterEach(async () => {
    failover.kill();
    await cluster.remove();
  });

  const promoted = (): ReturnType<FailoverForTest['sees']> =>
    failover.sees('a replica is the primary', ({ epoch, primary }) => epoch === 2 && primary !== null);

  it('promotes a replica when the primary is killed, and the other replica follows it', async () => {
    expect(await believedEpoch(cluster, 'postgres-1')).toBe(1);
    await cluster.kill('postgres-1');
    const { primary, history } = await promoted();
    expect(['postgres-2', 'postgres-3']).toContain(primary);
    expect(history).toMatchObject([{ epoch: 2, primary, why: 'the primary was lost' }]);
    expect(await believedEpoch(cluster, primary ?? '')).toBe(2);
    await cluster.streams(primary === 'postgres-2' ? 'postgres-3' : 'postgres-2');
    // It restarts in its recorded role.
    await cluster.startServer('postgres-1');
    await cluster.streams('postgres-1');
    const epochs = await askCluster<{ epoch: number }>(
      cluster,
      'postgres-1',
      'SELECT epoch FROM epochs ORDER BY epoch',
    );
    expect(epochs).toEqual([{ epoch: 1 }, { epoch: 2 }]);
  });

  it('promotes a replica when the primary is silent, and rejects the old primary after its pause', async () => {
    cluster.pause('postgres-1');
    await promoted();
    cluster.resume('postgres-1');
    expect(await believedEpoch(cluster, 'postgres-1')).toBeUndefined();
    const seen = await failover.sees(
      'the old primary is recognized',
      ({ members }) => members[0]?.role === 'old-primary',
    );
    expect(seen.primary).not.toBe('postgres-1');
    await failover.makesReadOnly('postgres-1');
    await expect(askService(cluster, 'postgres-1', 'CREATE TABLE written (id int)')).rejects.toThrow(
      'read-only',
    );
    expect(await believedEpoch(cluster, 'postgres-1')).toBeUndefined();
  });

  it('does not clone a disconnected replica if the primary has all of its log', async () => {
    const cutOffMs = 2 * timings.strayMs;
    // The server responds but cannot stream, because another process uses its slot.
    await cluster.at('postgres-2', async (client) => {
      await client.query("ALTER SYSTEM SET primary_slot_name = 'of_nobody'");
      await client.query('SELECT pg_reload_conf()');
    });
    const since = performance.now();
    await failover.sees('it has not streamed for long', ({ members }) => {
      const { isStreaming } = failover.lastOf('postgres-2');
      return members.length > 0 && !isStreaming && performance.now() - since > cutOffMs;
    });
    expect(cluster.record.cloneOrders).toEqual({});
    expect(failover.lastOf('postgres-1').oldest).toBeLessThanOrEqual(failover.lastOf('postgres-1').lsn);
  });

  it('keeps a primary that was silent for less than its lease', async () => {
    for (let round = 0; round < 3; round += 1) {
      cluster.pause('postgres-1');
      const before = failover.operator.show().leaseLeftMs;
      await failover.sees('a second has passed', ({ leaseLeftMs }) => leaseLeftMs < before - 1_000);
      cluster.resume('postgres-1');
      await failover.sees('the lease is renewed', ({ leaseLeftMs }) => leaseLeftMs > 2_000);
    }
    expect(cluster.record).toMatchObject({ epoch: 1, primary: 'postgres-1', phase: 'steady' });
  });

  if (runsAll)
    it('waits three times as long with a patience of 3', async () => {
      const silenceMs = timings.leaseMs + timings.returnMs;
      failover.kill();
      failover.start(3);
      await failover.sees('a long lease', ({ leaseLeftMs }) => leaseLeftMs > 2 * timings.leaseMs);
      cluster.pause('postgres-1');
      const before = failover.operator.show().leaseLeftMs;
      await failover.sees('a silence', ({ leaseLeftMs }) => leaseLeftMs < before - silenceMs);
      cluster.resume('postgres-1');
      await failover.sees('the lease is renewed', ({ leaseLeftMs }) => leaseLeftMs > 2 * timings.leaseMs);
      expect(cluster.record).toMatchObject({ epoch: 1, primary: 'postgres-1', phase: 'steady' });
      cluster.pause('postgres-1');
      const { history } = await promoted();
      expect(history[0]?.tookMs).toBeGreaterThan(2 * timings.leaseMs);
      cluster.resume('postgres-1');
    });
});
