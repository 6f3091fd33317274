import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Database } from '#database/postgres/database.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { askCluster, FailoverForTest } from './database-failover-for-test.js';
import { HandWrittenLease } from './hand-written-lease.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(240_000);
const deadlineMs = 60_000;

let cluster: ClusterForTest;
let failover: FailoverForTest;
const databases: Database[] = [];

beforeAll(async () => {
  cluster = await ClusterForTest.start(1);
  failover = new FailoverForTest(cluster);
});

afterAll(async () => {
  failover.kill();
  await Promise.all(databases.map((database) => database.close()));
  await cluster.remove();
});

async function startProcess(): Promise<Database> {
  const database = new Database(await cluster.create('shop'), 'test', newMetricsForTest(), silent);
  databases.push(database);
  return database;
}

const until = (what: string, isSo: () => boolean | Promise<boolean>): Promise<true> =>
  waitUntil(what, deadlineMs, async () => ((await isSo()) ? true : undefined));

test('a lease ends without renewals, although the clock of the primary shows eight hours left', async () => {
  // The table of an earlier release, which lacks the counter.
  const earlier = new HandWrittenLease(cluster);
  await earlier.open('postgres-1', 1);
  await earlier.hold('postgres-1', { leaseMs: 0 });
  const running = await startProcess();
  const { controller } = failover.start();
  await controller.remember({ mode: 'cold' }, 'only the lease is tested');
  await running.start();

  failover.kill();
  await askCluster(cluster, 'postgres-1', "UPDATE lease SET expires_at = now() + interval '8 hours'");
  const startedLater = await startProcess();
  await until('the running process leaves the primary', () => running.members.primaryName() === undefined);
  await until('the new process knows the servers', () => startedLater.members.replicas().length > 0);
  expect(startedLater.members.primaryName()).toBeUndefined();

  failover.start();
  for (const database of databases) await database.start();
  expect(databases.map(({ members }) => members.epoch)).toEqual([1, 1]);
});
