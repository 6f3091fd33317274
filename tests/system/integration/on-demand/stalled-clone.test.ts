import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { waitUntil } from '../../e2e/wait-until.js';
import { ClusterForTest } from '../cluster-for-test.js';
import { FailoverForTest } from '../database-failover-for-test.js';

jest.setTimeout(240_000);

const deadlineMs = 90_000;

let cluster: ClusterForTest;
let failover: FailoverForTest;

beforeEach(async () => {
  cluster = await ClusterForTest.start(1);
  failover = new FailoverForTest(cluster);
  await cluster.at('postgres-1', (client) => client.query("CREATE TABLE orders AS SELECT 'mug' AS sku"));
  await cluster.kill('postgres-2');
  cluster.changeRecord({ cloneOrders: { 'postgres-2': 1 } });
  await cluster.prepare('postgres-2');
});
afterEach(async () => {
  failover.kill();
  await cluster.remove();
});

const ordersOfClone = (): Promise<unknown> =>
  cluster.at('postgres-2', async (client) => (await client.query('TABLE orders')).rows);

it('a clone opens with all writes, although its source has crashed before its first start', async () => {
  await cluster.kill('postgres-1');
  await cluster.startServer('postgres-2');
  expect(await ordersOfClone()).toEqual([{ sku: 'mug' }]);
});

it('a cancelled clone leaves no process that streams the log', () =>
  cluster.at('postgres-1', async (client) => {
    const streams = async (): Promise<boolean> =>
      (await client.query('SELECT FROM pg_replication_slots WHERE active')).rows.length > 0;
    await client.query("CREATE TABLE ballast AS SELECT repeat('x', 1000) FROM generate_series(1, 50000)");
    cluster.changeRecord({ cloneOrders: { 'postgres-2': 2 } });
    const stopping = new AbortController();
    const cloning = cluster.prepare('postgres-2', stopping.signal).finally(() => stopping.abort());
    while (!stopping.signal.aborted) if (await streams()) stopping.abort();
    await cloning;
    await waitUntil('the end of the stream', deadlineMs, async () => !(await streams()) || undefined);
    expect(readdirSync(cluster.dataFolder)).not.toContain('postgres-2.unfinished');
  }));

it('a replica that never finishes its start is cloned again', async () => {
  // Neither the clone nor its source has the log with which the clone begins.
  const log = path.join(cluster.dataFolder, 'postgres-2/pg_wal');
  for (const file of readdirSync(log).filter((name) => /^[\dA-F]{24}$/.test(name)))
    rmSync(path.join(log, file));
  await cluster.at('postgres-1', async (client) => {
    await client.query("SELECT pg_drop_replication_slot('postgres_2')");
    for (let round = 1; round <= 3; round++) await client.query('SELECT pg_switch_wal(); CHECKPOINT');
  });
  const starting = cluster.startServer('postgres-2').catch(() => undefined);
  failover.start();
  await waitUntil(
    'a clone order',
    deadlineMs,
    () => cluster.record.cloneOrders['postgres-2'] === 2 || undefined,
  );
  await expect(ordersOfClone()).rejects.toMatchObject({ code: '57P03' });
  await cluster.kill('postgres-2');
  await cluster.startServer('postgres-2');
  await Promise.all([starting, cluster.streams('postgres-2')]);
  expect(await ordersOfClone()).toEqual([{ sku: 'mug' }]);
});
