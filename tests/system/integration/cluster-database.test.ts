import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { Problem } from '#contract/errors/problem.js';
import { Database, type Statement } from '#database/postgres/database.js';
import type { Replica } from '#database/postgres/members.js';
import { isAtLeast } from '#database/postgres/position.js';
import { anyRow, forDiagnosis, xminOfRows } from '#database/postgres/sql.js';
import { waitUntil } from '../e2e/wait-until.js';
import { ClusterForTest } from './cluster-for-test.js';
import { askCluster } from './database-failover-for-test.js';
import { HandWrittenLease } from './hand-written-lease.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

jest.setTimeout(300_000);
const deadlineMs = 60_000;
const poolSize = 4;

const insert: Statement<never> = { name: 'test-insert', text: 'INSERT INTO notes VALUES ($1)' };
const all: Statement<{ text: string }> = {
  name: 'test-all',
  text: 'SELECT text FROM notes ORDER BY text',
};

/** Result of an operation: an error code, or `done`. */
const endOf = async (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'done',
    (error: unknown) => (error instanceof Problem ? error.code : String(error)),
  );

/** Database client of a process with real servers. The test chooses the primary. */
describe('the database of a process', () => {
  let cluster: ClusterForTest;
  let lease: HandWrittenLease;
  let database: Database;
  /** In another database of the same servers, as another role. */
  let neighbour: Database;

  beforeAll(async () => {
    cluster = await ClusterForTest.start(2);
    lease = new HandWrittenLease(cluster);
    await lease.open('postgres-1', 1);
    const config = await cluster.create('shop', poolSize);
    const other = await cluster.create('shelf', poolSize);
    await lease.hold('postgres-1');
    database = new Database(config, 'test', newMetricsForTest(), silent);
    neighbour = new Database(other, 'test', newMetricsForTest(), silent, database);
    for (const one of [database, neighbour]) {
      await one.start();
      await one.command('test-create', 'CREATE TABLE notes (text text)');
    }
  });
  beforeEach(async () => {
    for (const one of [database, neighbour])
      await one.run({ name: 'test-clear', text: 'DELETE FROM notes' }, []);
  });
  afterEach(async () => {
    // Restores the state for the next test.
    await lease.hold(cluster.record.primary, { epoch: cluster.record.epoch });
    await until('the mode is reset', () => database.members.synchronous === 'none');
    await database.untilWritable();
  });
  afterAll(async () => {
    await neighbour.close();
    await database.close();
    await cluster.remove();
  });

  const until = (what: string, isSo: () => boolean): Promise<true> =>
    waitUntil(what, deadlineMs, () => Promise.resolve(isSo() ? true : undefined));
  /** Ignores a paused server, which may still execute statements after its pause. */
  const texts = async (): Promise<string[]> =>
    (await database.run(all, [])).flatMap(({ text }) => (text.startsWith('late') ? [] : [text]));
  const untilTrue = (what: string, condition: string): Promise<true> =>
    waitUntil(what, deadlineMs, async () => {
      const { rows } = await cluster.at('postgres-1', (client) => client.query(`SELECT WHERE ${condition}`));
      return rows.length > 0 ? true : undefined;
    });
  /** Each process of the server reloads by itself. A commit would wait in vain for a WAL sender that has not reloaded. */
  const synchronize = async (names: string): Promise<void> => {
    await cluster.at('postgres-1', async (client) => {
      await client.query(`ALTER SYSTEM SET synchronous_standby_names = '${names}'`);
      await client.query('SELECT pg_reload_conf()');
    });
    await untilTrue(
      'the WAL senders have reloaded',
      `NOT EXISTS (SELECT FROM pg_stat_replication WHERE (sync_priority > 0) <> ${names === '*'})`,
    );
  };
  const replica = (name: string): Promise<Replica> =>
    waitUntil(`${name} can be read`, deadlineMs, () =>
      Promise.resolve(database.members.replicas().find((one) => one.name === name)),
    );

  test('knows the end of the log: all earlier writes are below it', async () => {
    const before = await database.position();
    await database.run(insert, ['a']);
    const [after, same] = await Promise.all([database.position(), database.position()]);
    expect([before.epoch, after.epoch]).toEqual([1, 1]);
    expect(after.lsn).toBeGreaterThan(before.lsn);
    expect(same).toEqual(after);
  });

  test('knows a position that no replica passes, also while the log switches to new files', async () => {
    const reader = await replica('postgres-2');
    const switches = async (): Promise<void> => {
      for (let count = 0; count < 10; count += 1) {
        await database.run(insert, [`switch ${count}`]);
        await askCluster(cluster, 'postgres-1', 'SELECT pg_switch_wal()');
      }
    };
    const done = new AbortController();
    const compare = async (): Promise<void> => {
      while (!done.signal.aborted) {
        const { after } = await reader.runPositioned({ name: 'nothing', text: 'SELECT' }, []);
        expect((await database.endOfLog()).lsn).toBeGreaterThanOrEqual(after.lsn);
      }
    };
    await Promise.all([switches().finally(() => done.abort()), compare()]);
  });

  test('reads a replica between two positions, and detects when it has replayed a write', async () => {
    await database.run(insert, ['a']);
    const written = await database.position();
    const one = await replica('postgres-2');
    expect(await one.reaches(written, deadlineMs)).toBe(true);
    const { rows, before, after } = await one.runPositioned(all, []);
    expect(rows).toEqual([{ text: 'a' }]);
    expect([isAtLeast(before, written), isAtLeast(after, before), before.epoch]).toEqual([true, true, 1]);
  });

  test('reuses the position that a connection has reported, but only if it shows the needed one', async () => {
    const one = await replica('postgres-2');
    const { after: earlier } = await one.runPositioned(all, []);
    await database.run(insert, ['a']);
    const written = await database.position();
    // `reaches` leaves the position that the connection remembers as it is.
    expect(await one.reaches(written, deadlineMs)).toBe(true);
    const reused = await one.runPositioned(all, [], earlier);
    expect([reused.before, isAtLeast(reused.after, written)]).toEqual([earlier, true]);

    await database.run(insert, ['b']);
    const writtenLater = await database.position();
    expect(await one.reaches(writtenLater, deadlineMs)).toBe(true);
    const { rows, before } = await one.runPositioned(all, [], writtenLater);
    expect([rows.length, isAtLeast(before, writtenLater)]).toEqual([2, true]);
  });

  test('reports the position beside an empty result, and recovers from a failed read', async () => {
    const written = await database.position();
    const one = await replica('postgres-2');
    expect(await one.reaches(written, deadlineMs)).toBe(true);
    await expect(one.runPositioned({ name: 'test-fail', text: 'SELECT 1 / 0' }, [])).rejects.toThrow('zero');
    const { rows, after } = await one.runPositioned({ name: '', text: 'SELECT 1 WHERE false' }, []);
    expect([rows, isAtLeast(after, written)]).toEqual([[], true]);
  });

  test('reads another database on the same replica, up to the same position', async () => {
    await neighbour.run(insert, ['next door']);
    const written = await database.position();
    await replica('postgres-2');
    const one = neighbour.members.replicas().find(({ name }) => name === 'postgres-2');
    expect(await one?.reaches(written, deadlineMs)).toBe(true);
    const { rows, before } = (await one?.runPositioned(all, [])) ?? {};
    expect(rows).toEqual([{ text: 'next door' }]);
    expect(before !== undefined && isAtLeast(before, written)).toBe(true);
    expect(await one?.run(all, [])).toEqual(rows);
    expect(await texts()).toEqual([]);
  });

  test('stops waiting for a replica that does not replay in time, and detects when it does', async () => {
    const one = await replica('postgres-3');
    await cluster.at('postgres-3', (client) => client.query('SELECT pg_wal_replay_pause()'));
    try {
      await database.run(insert, ['a']);
      const written = await database.position();
      expect(await one.reaches(written, 50)).toBe(false);
      const reached = one.reaches(written, deadlineMs);
      await cluster.at('postgres-3', (client) => client.query('SELECT pg_wal_replay_resume()'));
      expect(await reached).toBe(true);
    } finally {
      await cluster.at('postgres-3', (client) => client.query('SELECT pg_wal_replay_resume()'));
    }
  });

  test('rejects writes after the lease expires, accepts them with a new one, and always serves reads', async () => {
    await lease.hold('postgres-1', { leaseMs: 0 });
    await until('the lease is over', () => database.refusal() !== undefined);
    expect(await endOf(database.run(insert, ['refused']))).toBe('no-primary');
    expect(await endOf(neighbour.run(insert, ['refused']))).toBe('no-primary');
    await expect(database.ping()).resolves.toBeUndefined();
    const one = await replica('postgres-2');
    expect(await one.run(all, [])).toEqual([]);
    await lease.hold('postgres-1');
    await database.start();
    await database.run(insert, ['a']);
    expect(await texts()).toEqual(['a']);
  });

  test('keeps its connections after the lease expires, and cancels requests in flight', async () => {
    const own: Statement<{ pid: number }> = { name: 'test-pid', text: 'SELECT pg_backend_pid() AS pid' };
    const sleep: Statement<never> = { name: 'test-sleep', text: 'SELECT pg_sleep(60)' };
    // Opens two connections, of which one is busy when the lease expires.
    await Promise.all([database.run(own, []), database.run(own, [])]);
    const busy = endOf(database.run(sleep, []));
    const [idle] = await database.run(own, []);
    await lease.hold('postgres-1', { leaseMs: 0 });
    await until('the lease is over', () => database.refusal() !== undefined);
    expect(await busy).toBe('upstream-unavailable');
    await lease.hold('postgres-1');
    await database.start();
    expect(await database.run(own, [])).toEqual([idle]);
  });

  /**
   * True if the process knows the short lease and has open connections, so that it sends the next statement
   * at once. On a slow machine, the lease may expire before.
   */
  const shorten = async (leaseMs: number): Promise<boolean> => {
    await lease.hold('postgres-1', { leaseMs: 0 });
    await until('the lease is over', () => database.refusal() !== undefined);
    const sinceMs = performance.now();
    await lease.hold('postgres-1', { leaseMs });
    const isOver = (): boolean => performance.now() - sinceMs > 2 * leaseMs;
    await until('the lease is heard of, or over', () => database.refusal() === undefined || isOver());
    const ends = await Promise.all(Array.from({ length: poolSize }, () => endOf(texts())));
    return ends.every((end) => end === 'done') && database.refusal() === undefined;
  };

  test('discards responses after the lease expires, even if the process itself was paused', async () => {
    const leaseMs = 4_000;
    const ends = await waitUntil('a statement was sent within the lease', deadlineMs, async () => {
      if (!(await shorten(leaseMs))) return undefined;
      const sent = endOf(database.run({ name: 'test-slow', text: 'SELECT pg_sleep(0.5)' }, []));
      await new Promise((resolve) => setImmediate(resolve));
      // As after SIGSTOP, the response waits in the socket.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, leaseMs + 100);
      return sent;
    });
    expect(ends).toBe('upstream-unavailable');
  });

  test('waits for a silent primary until its lease expires, and cancels all requests then', async () => {
    const ends = await waitUntil('a statement was sent within the lease', deadlineMs, async () => {
      // Ends before requests that wait for a connection time out.
      if (!(await shorten(2_500))) return undefined;
      cluster.pause('postgres-1');
      try {
        if (database.refusal() !== undefined) return undefined;
        // More than there are connections: some have not been sent.
        const sent = Array.from({ length: 2 * poolSize }, (_, index) =>
          endOf(database.run(insert, [`late ${index}`])),
        );
        return await Promise.all(sent);
      } finally {
        cluster.resume('postgres-1');
      }
    });
    expect(new Set(ends)).toEqual(new Set(['upstream-unavailable', 'no-primary']));
  });

  test('reports writes that no replica has confirmed, and rejects writes without a replica', async () => {
    await synchronize('nobody');
    try {
      await lease.hold('postgres-1', { synchronous: 'flush', synchronousReplicas: 1 });
      await until('the mode is known', () => database.members.synchronous === 'flush');
      expect(await endOf(database.run(insert, ['alone']))).toBe('write-unconfirmed');
      expect(await endOf(neighbour.run(insert, ['next door']))).toBe('write-unconfirmed');
      expect(await endOf(database.transaction((sql) => sql.run(insert, ['alone too'])))).toBe(
        'write-unconfirmed',
      );
      expect(await forDiagnosis(database).run(all, [])).toEqual([{ text: 'alone' }, { text: 'alone too' }]);
      expect(await endOf(texts())).toBe('write-unconfirmed');
      await lease.hold('postgres-1', { synchronous: 'flush', synchronousReplicas: 0 });
      await until('nobody is there', () => database.refusal() === 'no-synchronous-replica');
    } finally {
      await synchronize('');
    }
  });

  test('gives no answer that is based on a commit that no replica has, and still reads older rows', async () => {
    const statement = (text: string, proof = {}) => ({ name: '', text, ...proof });
    const add = (key: string, conflict = '') =>
      statement(`INSERT INTO keys VALUES ('${key}') ${conflict} RETURNING key`, { hasWritten: anyRow });
    const find = (key: string) =>
      statement(`SELECT xmin FROM keys WHERE key = '${key}'`, { writersOf: xminOfRows });
    const retry = add('new', 'ON CONFLICT DO NOTHING');
    const answers = () =>
      Promise.all(
        [
          database.run(retry, []),
          database.run(add('new'), []),
          database.run(find('new'), []),
          database.command('test-read', 'SELECT FROM keys'),
          database.transaction((sql) => sql.run(retry, [])),
          database.session(async (session) => {
            await session.command('BEGIN');
            await Promise.all([session.run(add('other'), []), session.run(find('new'), [])]);
            await session.command('ROLLBACK');
          }),
          database.transaction(async (sql) => {
            await sql.run(find('new'), []);
            throw new Problem('out-of-stock');
          }),
        ].map(endOf),
      );
    await database.command('test-create', 'CREATE TABLE keys (key text PRIMARY KEY)');
    await synchronize('*');
    try {
      await lease.hold('postgres-1', { synchronous: 'flush', synchronousReplicas: 1 });
      await until('the mode is known', () => database.members.synchronous === 'flush');
      await database.run(add('old'), []);
      // An empty write confirms only the rows below the oldest running transaction, such as the neighbour's refresh.
      await untilTrue(
        'all earlier transactions have ended',
        'pg_snapshot_xmin(pg_current_snapshot()) = pg_snapshot_xmax(pg_current_snapshot())',
      );
      expect(await database.run(find('old'), [])).toHaveLength(1);
      await synchronize('nobody');
      await waitUntil('commits wait', deadlineMs, async () =>
        (await endOf(database.run(insert, ['probe']))) === 'write-unconfirmed' ? true : undefined,
      );
      expect(await endOf(database.run(add('new'), []))).toBe('write-unconfirmed');
      expect(new Set(await answers())).toEqual(new Set(['write-unconfirmed']));
      expect(await database.run(find('old'), [])).toHaveLength(1);
      await synchronize('*');
      await waitUntil('commits are confirmed', deadlineMs, async () =>
        (await endOf(database.run(insert, ['probe']))) === 'done' ? true : undefined,
      );
      const duplicate = expect.stringContaining('duplicate key');
      expect(await answers()).toEqual(['done', duplicate, 'done', 'done', 'done', 'done', 'out-of-stock']);
    } finally {
      await synchronize('');
    }
  });

  test('follows a promotion, reports the new epoch first, and knows the end of the old one', async () => {
    await database.run(insert, ['a']);
    await cluster.streams('postgres-2');
    const epochs: string[] = [];
    database.members.onEpoch((epoch) =>
      epochs.push(`${epoch} ${database.members.primaryName() ?? 'nobody'}`),
    );
    await cluster.kill('postgres-1');
    await until('the primary is gone', () => database.refusal() === 'no-primary');
    await cluster.promote('postgres-2');
    await lease.open('postgres-2', 2, 'AA/0');
    await lease.hold('postgres-2', { epoch: 2 });
    await database.start();
    await database.run(insert, ['b']);
    await neighbour.run(insert, ['b']);
    expect(await texts()).toEqual(['a', 'b']);
    expect(await neighbour.run(all, [])).toEqual([{ text: 'b' }]);
    expect([database.members.primaryName(), database.members.epoch, epochs]).toEqual([
      'postgres-2',
      2,
      ['2 nobody'],
    ]);
    expect([database.members.endOf(1), database.members.endOf(2)]).toEqual([0xaa00000000n, undefined]);
    expect((await database.position()).epoch).toBe(2);
  });
});
