import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { CurrentWal } from '#database/consistency/current-wal.js';
import { Database } from '#database/postgres/database.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { MovingAddress } from './moving-address.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

jest.setTimeout(120_000);
const deadlineMs = 30_000;
const opened: { close(): unknown }[] = [];
let cluster: ClusterForTest;

beforeAll(async () => {
  cluster = await ClusterForTest.start(2);
}, 120_000);
afterAll(async () => {
  for (const one of opened.toReversed()) await one.close();
  await cluster.remove();
});

test('a process follows the failover of a server that the shop does not manage', async () => {
  const config = await cluster.create('shop');
  const address = new MovingAddress(cluster.portOf('postgres-1'));
  const url = new URL(config.connectionString);
  url.port = String(await address.listen());
  opened.push(address);
  const readAddress = { host: '127.0.0.1', port: cluster.portOf('postgres-3') };
  const open = async (): Promise<Database> => {
    const own = { ...config, connectionString: url.href, members: [], readAddress };
    const database = new Database(own, 'test', newMetricsForTest(), silent);
    opened.push(database);
    await database.start();
    return database;
  };
  const moveTo = (server: string): void => {
    address.targetPort = cluster.portOf(server);
    address.disconnect();
  };
  const database = await open();
  const select = (): Promise<unknown> => database.run({ name: 'notes', text: 'SELECT id FROM notes' }, []);
  const refusal = (detail: string): Promise<unknown> =>
    waitUntil(detail, deadlineMs, () =>
      select().then(
        () => undefined,
        (error) => (error.code === 'no-primary' && error.message.includes(detail)) || undefined,
      ),
    );
  const epochs: number[] = [];
  database.members.onEpoch((epoch) => epochs.push(epoch));
  await database.command('write', 'CREATE TABLE notes AS SELECT 1 AS id');
  const kept = await database.position();
  await waitUntil('a readable replica', deadlineMs, () => database.members.replicas()[0]);
  await waitUntil('the write at postgres-2', deadlineMs, () =>
    cluster.at('postgres-2', async (client) => {
      const { rows } = await client.query('SELECT pg_last_wal_replay_lsn() - $1::pg_lsn AS lsn', ['0/0']);
      return BigInt(rows[0].lsn) >= kept.lsn || undefined;
    }),
  );

  // The former primary runs on, and postgres-3 still follows it.
  await cluster.at('postgres-2', (client) => client.query('SELECT pg_promote()'));
  await database.command('write', 'INSERT INTO notes VALUES (2)');
  const lost = await database.position();
  moveTo('postgres-3');
  await refusal('leads to a replica');
  expect(epochs).toEqual([]);

  moveTo('postgres-2');
  expect(await waitUntil('the new primary', deadlineMs, () => select().catch(() => undefined))).toEqual([
    { id: 1 },
  ]);
  expect(epochs).toEqual([2]);
  for (const { members } of [database, await open()]) {
    const wal = new CurrentWal(members);
    expect([wal.locationOf(kept), wal.locationOf(lost)]).toEqual([kept.lsn, 'lost']);
    expect(members.replicas()).toEqual([]);
  }

  moveTo('postgres-1');
  await refusal('leads to a former primary');
  expect(epochs).toEqual([2]);
});
