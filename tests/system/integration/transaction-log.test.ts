import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import type { Database, Statement } from '#database/postgres/database.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import { batching } from '#service-kit/config/batching.js';
import { GroupCommitLog, readLogOnDisk } from '#services/coordinator/adapters/transaction-log.js';
import { waitUntil } from '../e2e/wait-until.js';
import {
  newMetricsForTest,
  newOwnPostgresForTest,
  silent,
  type OwnPostgresForTest,
} from './postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

const deadlineMs = 60_000;

describe('the coordinator’s log', () => {
  let postgres: OwnPostgresForTest;
  let database: Database;
  let metrics: Metrics;

  beforeAll(async () => {
    postgres = await newOwnPostgresForTest();
    metrics = newMetricsForTest();
    database = await postgres.open('coordinator', ['coordinator'], metrics);
  });
  afterEach(() => void (batching.isEnabled = true));
  afterAll(() => postgres.remove());

  const newLog = (term = 0, termEnded = (): void => undefined): GroupCommitLog =>
    new GroupCommitLog({ sql: database, term, termEnded, metrics, logger: silent });
  const newTransaction = (): Transaction => ({
    gid: randomUUID(),
    protocol: '2pc',
    branches: [{ participant: 'shop', action: 'work', payload: { amount: 1 }, routingKey: 'key' }],
    correlationId: 'a-request',
  });
  const recordsOf = async ({ gid }: Transaction): Promise<string[]> => {
    const statement: Statement<{ kind: string }> = {
      name: 'test-records',
      text: 'SELECT kind FROM coordinator.log WHERE gid = $1 ORDER BY seq',
    };
    const rows = await database.run(statement, [gid]);
    return rows.map(({ kind }) => kind);
  };
  const written = async (): Promise<{ records: number; writes: number }> => {
    const value = async (metric: Metrics['logWrites']): Promise<number> =>
      (await metric.get()).values[0]?.value ?? 0;
    return { records: await value(metrics.logRecords), writes: await value(metrics.logWrites) };
  };

  it('has a forced record and all earlier ones on disk when it resolves', async () => {
    const [log, transaction] = [newLog(), newTransaction()];
    void log.append(transaction, { kind: 'begin' }, false);
    await log.append(transaction, { kind: 'commit' }, true);
    expect(await recordsOf(transaction)).toEqual(['begin', 'commit']);
  });

  it('counts a presumed abort whose end record a crash has lost', async () => {
    const [log, transaction] = [newLog(), newTransaction()];
    await log.append(transaction, { kind: 'abort', code: 'coordinator-restarted' }, true);
    expect(await log.outcomeOf(transaction.gid)).toMatchObject({ outcome: 'aborted', presumed: true });
  });

  it('finds every open transaction, independent of the mark', async () => {
    const [log, old, ended, young] = [newLog(), newTransaction(), newTransaction(), newTransaction()];
    const open = async (): Promise<string[]> => {
      const found = new Set((await log.readOpen()).map(({ transaction }) => transaction.gid));
      return [old, ended, young].map(({ gid }) => gid).filter((gid) => found.has(gid));
    };
    await log.append(old, { kind: 'begin' }, true);
    await log.append(ended, { kind: 'begin' }, true);
    // With a second open transaction, the mark must stay at the older transaction.
    await log.append(newTransaction(), { kind: 'begin' }, true);
    await log.append(ended, { kind: 'end' }, true);
    await log.passEnded();
    expect(await open()).toEqual([old.gid]);
    await log.append(old, { kind: 'end' }, true);
    await log.passEnded();
    await log.append(young, { kind: 'begin' }, true);
    expect(await open()).toEqual([young.gid]);
    await log.passEnded();
    expect(await open()).toEqual([young.gid]);
    await newLog(7).passEnded();
    expect(await open()).toEqual([young.gid]);
  });

  it('writes unforced records after a delay', async () => {
    const [log, transaction] = [newLog(), newTransaction()];
    void log.append(transaction, { kind: 'begin' }, false);
    await waitUntil('the record is on disk', deadlineMs, async () =>
      (await recordsOf(transaction)).length === 1 ? true : undefined,
    );
  });

  it('combines concurrent records in one write', async () => {
    const log = newLog();
    const before = await written();
    const transactions = Array.from({ length: 200 }, newTransaction);
    await Promise.all(transactions.map((one) => log.append(one, { kind: 'begin' }, true)));
    const after = await written();
    expect(after.records - before.records).toBe(200);
    expect(after.writes - before.writes).toBeLessThan(10);
    expect(await Promise.all(transactions.map(recordsOf))).toEqual(transactions.map(() => ['begin']));
  });

  it('writes each record alone and in order without batching', async () => {
    batching.isEnabled = false;
    const [log, transactions] = [newLog(), Array.from({ length: 10 }, newTransaction)];
    const before = await written();
    for (const one of transactions) void log.append(one, { kind: 'begin' }, false);
    await Promise.all(transactions.map((one) => log.append(one, { kind: 'commit' }, true)));
    expect(await written()).toEqual({ records: before.records + 20, writes: before.writes + 20 });
    expect(await Promise.all(transactions.map(recordsOf))).toEqual(
      transactions.map(() => ['begin', 'commit']),
    );
  });

  it('accepts the same record twice', async () => {
    const [log, transaction] = [newLog(), newTransaction()];
    await log.append(transaction, { kind: 'begin' }, true);
    await log.append(transaction, { kind: 'begin' }, true);
    expect(await recordsOf(transaction)).toEqual(['begin']);
  });

  it('lists open transactions with their records in order, and no ended ones', async () => {
    const log = newLog();
    const [voting, aborting, ended] = [newTransaction(), newTransaction(), newTransaction()];
    for (const one of [voting, aborting, ended]) void log.append(one, { kind: 'begin' }, false);
    void log.append(aborting, { kind: 'abort', code: 'out-of-stock' }, false);
    await log.append(ended, { kind: 'end' }, true);
    const open = new Map((await log.readOpen()).map((one) => [one.transaction.gid, one]));
    expect(open.get(voting.gid)).toEqual({ transaction: voting, records: [{ kind: 'begin' }] });
    expect(open.get(aborting.gid)?.records).toEqual([
      { kind: 'begin' },
      { kind: 'abort', code: 'out-of-stock' },
    ]);
    expect(open.has(ended.gid)).toBe(false);
  });

  it('returns the outcome of a transaction as soon as it is recorded', async () => {
    const log = newLog();
    const [committed, aborted, open] = [newTransaction(), newTransaction(), newTransaction()];
    for (const one of [committed, aborted, open]) void log.append(one, { kind: 'begin' }, false);
    void log.append(committed, { kind: 'commit' }, false);
    void log.append(aborted, { kind: 'abort', code: 'insufficient-funds' }, false);
    // The end records are still in flight at the time of the query.
    for (const one of [committed, aborted]) void log.append(one, { kind: 'end' }, false);
    expect(await log.outcomeOf(committed.gid)).toEqual({ outcome: 'committed' });
    expect(await log.outcomeOf(aborted.gid)).toEqual({ outcome: 'aborted', code: 'insufficient-funds' });
    expect(await log.outcomeOf(open.gid)).toBeUndefined();
    expect(await log.outcomeOf(randomUUID())).toBeUndefined();
    // Aborted for a branch in doubt: the next caller provides the other branches, which need the abort.
    const presumed = newTransaction();
    void log.append(presumed, { kind: 'abort', code: 'coordinator-restarted' }, false);
    await log.append(presumed, { kind: 'end' }, true);
    expect(await log.outcomeOf(presumed.gid)).toEqual({
      outcome: 'aborted',
      code: 'coordinator-restarted',
      presumed: true,
    });
  });

  it('returns the records of a transaction in order, including a repair', async () => {
    const [log, transaction] = [newLog(), { ...newTransaction(), protocol: '3pc' as const }];
    for (const kind of ['begin', 'pre-commit'] as const) await log.append(transaction, { kind }, true);
    await log.append(transaction, { kind: 'diverged', branches: [0, 2] }, true);
    await log.append(transaction, { kind: 'end' }, true);
    await log.appendRepair(transaction, 'repaired', 'committed');
    const onDisk = await readLogOnDisk(database, transaction.gid);
    expect(onDisk?.protocol).toBe('3pc');
    expect(onDisk?.records.map(({ kind, detail, term }) => [kind, detail, term])).toEqual([
      ['begin', '', 0],
      ['pre-commit', '', 0],
      ['diverged', '0, 2', 0],
      ['end', '', 0],
      ['repaired', 'committed', 0],
    ]);
    expect(await log.read(transaction.gid)).toMatchObject({ repair: 'repaired' });
    expect(await readLogOnDisk(database, randomUUID())).toBeUndefined();
  });

  it('continues after a database outage without losing records', async () => {
    const [log, before, meanwhile] = [newLog(), newTransaction(), newTransaction()];
    await log.append(before, { kind: 'begin' }, true);
    await postgres.kill();
    const begun = log.append(meanwhile, { kind: 'begin' }, true);
    const committed = log.append(meanwhile, { kind: 'commit' }, true);
    await postgres.start();
    await Promise.all([begun, committed]);
    expect(await recordsOf(before)).toEqual(['begin']);
    expect(await recordsOf(meanwhile)).toEqual(['begin', 'commit']);
  });
});
