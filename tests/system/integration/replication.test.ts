import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { Database } from '#database/postgres/database.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

jest.setTimeout(120_000);
const replayDeadlineMs = 30_000;

/** Real servers, cloned and started like those of the launcher, are killed and restarted. */
describe('streaming replicas', () => {
  let cluster: ClusterForTest;

  beforeAll(async () => {
    cluster = await ClusterForTest.start(2);
    await cluster.at('postgres-1', (client) => client.query('CREATE TABLE notes (text text PRIMARY KEY)'));
  }, 120_000);

  afterAll(async () => {
    await cluster.remove();
  });

  const write = (server: string, text: string): Promise<unknown> =>
    cluster.at(server, (client) => client.query('INSERT INTO notes VALUES ($1)', [text]));

  const read = async (server: string): Promise<string[]> =>
    cluster.at(server, async (client) => {
      const { rows } = await client.query<{ text: string }>('SELECT text FROM notes ORDER BY text');
      return rows.map(({ text }) => text);
    });

  const shows = (server: string, text: string): Promise<true> =>
    waitUntil(`${text} at ${server}`, replayDeadlineMs, async () =>
      (await read(server)).includes(text) ? true : undefined,
    );

  test('replay the writes of the primary, and accept none', async () => {
    await write('postgres-1', 'a');
    await Promise.all([shows('postgres-2', 'a'), shows('postgres-3', 'a')]);
    await expect(write('postgres-2', 'b')).rejects.toThrow('read-only transaction');
  });

  test('answer the reads of a shop that does not manage them', async () => {
    const config = await cluster.create('shop');
    const readAddress = { host: '127.0.0.1', port: cluster.portOf('postgres-2') };
    const database = new Database(
      { ...config, members: [], readAddress },
      'test',
      newMetricsForTest(),
      silent,
    );
    await database.start();
    const replica = await waitUntil(
      'a replica is readable',
      replayDeadlineMs,
      () => database.members.replicas()[0],
    );
    const place = { name: 'place', text: 'SELECT pg_is_in_recovery() AS replica' };
    expect(await replica.run(place, [])).toEqual([{ replica: true }]);
    expect(await database.run(place, [])).toEqual([{ replica: false }]);
    await database.command('write', 'CREATE TABLE seen (id int)');
    expect(await replica.reaches(await database.position(), replayDeadlineMs)).toBe(true);
    const { rows } = await replica.runPositioned({ name: 'seen', text: 'SELECT * FROM seen' }, []);
    expect(rows).toEqual([]);
    await database.close();
  });

  test('continue from their position after a kill -9', async () => {
    await cluster.kill('postgres-2');
    await write('postgres-1', 'while postgres-2 was dead');
    await cluster.startServer('postgres-2');
    await shows('postgres-2', 'while postgres-2 was dead');
  });

  test('keep running after a kill -9 of the primary', async () => {
    await cluster.kill('postgres-1');
    await cluster.startServer('postgres-1');
    await write('postgres-1', 'after the kill');
    await Promise.all([shows('postgres-2', 'after the kill'), shows('postgres-3', 'after the kill')]);
  });

  test('are cloned again on request', async () => {
    await cluster.kill('postgres-3');
    cluster.changeRecord({ cloneOrders: { 'postgres-3': 7 } });
    await cluster.startServer('postgres-3');
    await cluster.streams('postgres-3');
    await shows('postgres-3', 'after the kill');
    const executed = await cluster.at('postgres-3', (client) =>
      client.query<{ order: string }>(`SELECT pg_read_file('clone-order') AS order`),
    );
    expect(executed.rows[0]?.order).toBe('7');
  });

  test('replace a former primary, whose unreplicated writes are lost', async () => {
    await cluster.kill('postgres-2');
    await cluster.kill('postgres-3');
    await write('postgres-1', 'seen by nobody');
    await cluster.kill('postgres-1');
    await cluster.startServer('postgres-2');
    await cluster.promote('postgres-2');
    await write('postgres-2', 'by the new primary');
    await Promise.all(['postgres-1', 'postgres-3'].map((name) => cluster.startServer(name)));
    await cluster.streams('postgres-1');
    await shows('postgres-1', 'by the new primary');
    expect(await read('postgres-1')).not.toContain('seen by nobody');
    await expect(write('postgres-1', 'c')).rejects.toThrow('read-only transaction');
  });

  test('get missing roles and databases after their promotion', async () => {
    let wanted = 'for postgres-2';
    cluster.serveEachPrimary(async ({ name }) => {
      await write(name, wanted);
    });
    await shows('postgres-2', 'for postgres-2');
    wanted = 'for postgres-1';
    await cluster.kill('postgres-2');
    await cluster.promote('postgres-1');
    await shows('postgres-1', 'for postgres-1');
  });
});
