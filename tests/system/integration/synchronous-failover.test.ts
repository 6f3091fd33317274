import { readdirSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Database } from '#database/postgres/database.js';
import { xminOfRows } from '#database/postgres/sql.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { askCluster, askService, FailoverForTest } from './database-failover-for-test.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

jest.setTimeout(240_000);

describe('real servers whose record has none, and whose database failover is configured with flush', () => {
  let cluster: ClusterForTest;
  let failover: FailoverForTest;

  const recorded = (...names: string[]) =>
    failover.sees(
      `the record names ${names.join(', ')}`,
      () => cluster.record.synchronousReplicas.toSorted().join() === names.join(),
    );
  const order = (id: number) =>
    askService(cluster, cluster.record.primary, `INSERT INTO orders VALUES (${id})`);
  const orders = () => askService(cluster, cluster.record.primary, 'SELECT id FROM orders ORDER BY id');

  /** Leaves postgres-3 as the only server, without order 2. */
  async function loseAllButAStaleReplica(beforeTheEnd = () => Promise.resolve()): Promise<void> {
    await cluster.streams('postgres-3');
    await cluster.kill('postgres-3');
    await order(2);
    await cluster.kill('postgres-2');
    await beforeTheEnd();
    await cluster.kill('postgres-1');
    await cluster.startServer('postgres-3');
    await failover.sees(
      'the cluster waits for postgres-2',
      ({ phase, waiting }) => phase === 'stuck' && waiting?.servers.join() === 'postgres-2',
    );
  }

  beforeEach(async () => {
    cluster = await ClusterForTest.start(2);
    await askService(cluster, 'postgres-1', 'CREATE TABLE orders (id int)');
    failover = new FailoverForTest(cluster);
    failover.start(1, 'flush');
    await recorded('postgres-2', 'postgres-3');
    await order(1);
  });
  afterEach(async () => {
    failover.kill();
    await cluster.remove();
  });

  it('keep the confirmed writes after a change to none, and admit that the failover may have lost later writes', async () => {
    await loseAllButAStaleReplica(() => failover.operator.setSynchronous('none'));
    await cluster.startServer('postgres-2');
    const view = await failover.sees('a promotion', ({ primary, epoch }) => epoch === 2 && primary !== null);
    expect(await orders()).toEqual([{ id: 1 }, { id: 2 }]);
    expect(view.lossyFailovers).toMatchObject([{ epoch: 2, primary: 'postgres-2' }]);
  });

  it('promote a stale replica only by force, and set the data of the other servers aside', async () => {
    await loseAllButAStaleReplica();
    await expect(failover.operator.setSynchronous('none')).rejects.toThrow('waits for postgres-2');
    expect(await failover.operator.failOver(undefined, true)).toMatchObject({
      epoch: 2,
      primary: 'postgres-3',
    });
    expect(failover.operator.show().lossyFailovers).toMatchObject([{ epoch: 2, primary: 'postgres-3' }]);
    for (const name of ['postgres-1', 'postgres-2']) await cluster.startServer(name);
    await recorded('postgres-1', 'postgres-2');
    expect(await orders()).toEqual([{ id: 1 }]);
    const aside = readdirSync(cluster.dataFolder).filter((name) => name.startsWith('aside-'));
    const kept = aside.flatMap((name) => readdirSync(`${cluster.dataFolder}/${name}`));
    expect(kept.sort()).toEqual(['postgres-1', 'postgres-2']);
    // The next failover is not forced, and loses nothing.
    await failover.operator.failOver('postgres-1');
    expect(failover.operator.show().lossyFailovers).toHaveLength(1);
  });

  it('keep the other replica in a hand-over, although the former primary still writes its log', async () => {
    const handedOver = new AbortController();
    const writeLog = async () => {
      const messages =
        "DO $$ BEGIN FOR i IN 1..50 LOOP PERFORM pg_logical_emit_message(false, '', '', true), pg_sleep(0.01); END LOOP; END $$";
      // The hand-over ends the sessions of the former primary.
      while (!handedOver.signal.aborted)
        await askCluster(cluster, 'postgres-1', messages).catch(() => delay(10));
    };
    await Promise.all([
      writeLog(),
      failover.operator.failOver('postgres-2').finally(() => handedOver.abort()),
    ]);
    await recorded('postgres-3');
    await order(2);
    await waitUntil('the order on postgres-3', 60_000, async () =>
      (await askService(cluster, 'postgres-3', 'SELECT FROM orders WHERE id = 2').catch(() => [])).at(0),
    );
    expect(cluster.record.cloneOrders['postgres-3']).toBeUndefined();
  });

  it('let a new process read confirmed rows, and only these, while all replicas are down', async () => {
    const isConfirmed = `SELECT FROM lease WHERE age(confirmed_xid) < age($$XID$$::xid)`;
    const [{ xmin }] = (await askService(cluster, 'postgres-1', 'SELECT xmin FROM orders')) as {
      xmin: string;
    }[];
    await waitUntil('the lease confirms the order', 60_000, async () =>
      (await askCluster(cluster, 'postgres-1', isConfirmed.replace('XID', xmin))).at(0),
    );
    const config = await cluster.create('shop');
    for (const name of ['postgres-2', 'postgres-3']) await cluster.kill(name);
    await askService(cluster, 'postgres-1', 'SET synchronous_commit = local; INSERT INTO orders VALUES (2)');
    await failover.sees('no replica', ({ synchronousReplicas }) => synchronousReplicas === 0);
    const database = new Database(config, 'test', newMetricsForTest(), silent);
    const read = (id: number) =>
      database.run(
        { name: 'order', text: 'SELECT id, xmin FROM orders WHERE id = $1', writersOf: xminOfRows },
        [id],
      );
    try {
      await database.start();
      expect(await read(1)).toMatchObject([{ id: 1 }]);
      await expect(read(2)).rejects.toMatchObject({ code: 'write-unconfirmed' });
    } finally {
      await database.close();
    }
  });

  it('announce flush only when the checkpointer has read it, and never without a replica', async () => {
    await failover.operator.setSynchronous('none');
    const ask = (text: string) => askCluster(cluster, 'postgres-1', text);
    const leases = new Set<string>();
    const readLease = async () => {
      const [lease] = await ask('SELECT synchronous, synchronous_replicas, renewal::int FROM lease');
      leases.add(`${lease.synchronous} ${lease.synchronous_replicas > 0}`);
      return lease;
    };
    // A commit with the former names would wait, so the checkpointer must have read the empty setting before it stops.
    await ask('CHECKPOINT');
    const [{ pid }] = await ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    process.kill(pid, 'SIGSTOP');
    let setting: Promise<void>;
    try {
      setting = failover.operator.setSynchronous('flush');
      await waitUntil('a session shows the names', 60_000, async () =>
        (await ask("SELECT WHERE current_setting('synchronous_standby_names') <> ''")).at(0),
      );
      const { renewal } = await readLease();
      await waitUntil('six renewals', 60_000, async () =>
        (await readLease()).renewal > renewal + 6 ? true : undefined,
      );
      expect([...leases]).toEqual(['none false']);
      expect(cluster.record.synchronousReplicas).toContain('postgres-1');
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await waitUntil('flush', 60_000, async () =>
      (await readLease()).synchronous === 'flush' ? true : undefined,
    );
    await setting;
    expect([...leases]).toEqual(['none false', 'flush true']);
  });
});
