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

/** Starts a process, and waits until it rests: only then does its lease have a grace period. */
async function startRestingProcess() {
  const database = await startProcess();
  await database.start();
  await database.run(one, []);
  const monitor = database['source'];
  const isResting = () => monitor.pace.isResting(performance.now());
  await until('the process rests', () => isResting() && monitor.pace.graceUntilMs > performance.now());
  return { database, monitor, isResting };
}

const one = { name: 'one', text: 'SELECT 1 AS one' };

test('a background statement does not end the rest of a process, and any other statement does', async () => {
  const { database, monitor } = await startRestingProcess();
  const wake = jest.spyOn(monitor.pace, 'wake');
  const inBackground = database.run({ ...one, isBackground: true }, []);
  expect(wake).not.toHaveBeenCalled();
  const forRequest = database.run(one, []);
  expect(wake).toHaveBeenCalledTimes(1);
  expect(await Promise.all([inBackground, forRequest])).toEqual([[{ one: 1 }], [{ one: 1 }]]);
});

test('in the grace period a statement is neither sent nor refused, and runs when the lease is proven again', async () => {
  const { database, monitor } = await startRestingProcess();
  const sent = jest.spyOn(monitor.primary.pool, 'run');
  monitor.pace.graceUntilMs = performance.now() + deadlineMs;
  monitor.primary.leaseDeadline.untilMs = performance.now() - 1;
  const result = database.run({ ...one, isBackground: true }, []);
  expect([database.refusal(), sent.mock.calls.length]).toEqual([undefined, 0]);
  expect(await result).toEqual([{ one: 1 }]);
  expect(sent).toHaveBeenCalledTimes(1);
});

test('the first write after a rest is refused without an effect if the primary stays silent', async () => {
  const { database, monitor, isResting } = await startRestingProcess();
  await database.command('create', 'CREATE TABLE after_rest (id int)');
  await until('the process rests again', isResting);
  cluster.pause('postgres-1');
  try {
    // A statement that follows a fresh response is sent at once, like the statement of a busy process.
    await until(
      'the latest response is old',
      () => performance.now() - (monitor.holder?.status.sentAtMs ?? 0) > 300,
    );
    const { outages } = database.members;
    await expect(database.command('insert', 'INSERT INTO after_rest VALUES (1)')).rejects.toMatchObject({
      code: 'no-primary',
    });
    expect(database.members.outages).toBeGreaterThanOrEqual(Math.max(1, outages));
  } finally {
    cluster.resume('postgres-1');
  }
  await database.start();
  expect(await database.run({ name: 'rows', text: 'SELECT id FROM after_rest' }, [])).toEqual([]);
});
