import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { InjectedFault, noFailpoints, type Failpoints } from '#service-kit/faults/failpoints.js';
import type { Database, Sql, Statement } from '#database/postgres/database.js';
import { firstTermOf } from '#transactions/participant/terms.js';
import { systemClock } from '#transactions/runtime/clock.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';
import { Leadership, leaseMs, renewMs } from '#services/coordinator/adapters/leadership.js';
import { GroupCommitLog } from '#services/coordinator/adapters/transaction-log.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import {
  newMetricsForTest,
  newPostgresForTest,
  silent,
  type PostgresForTest,
} from '../../system/integration/postgres-for-test.js';

/** Real servers are slow on a busy machine. */
jest.setTimeout(60_000);

const deadlineMs = 30_000;

/** Database connection of a process that can be paused as by SIGSTOP. */
class PausableSql implements Sql {
  private goOn: Promise<void> = Promise.resolve();
  private running: Promise<unknown> = Promise.resolve();
  private completed = 0;
  resume: () => void = () => undefined;

  constructor(private readonly sql: Sql) {}

  async pause(): Promise<void> {
    this.goOn = new Promise((resolve) => (this.resume = resolve));
    await this.running;
  }

  /** Resolves after statements that began after this call: enough for a renewal, or for a takeover. */
  async nextRound(): Promise<void> {
    const wanted = this.completed + 3;
    await waitUntil('a round', deadlineMs, () => this.completed >= wanted || undefined);
  }

  async run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    await this.goOn;
    const rows = this.sql.run<Row>(statement, values);
    this.running = rows;
    return rows.finally(() => (this.completed += 1));
  }
}

interface Candidate {
  readonly leadership: Leadership;
  readonly sql: PausableSql;
  readonly left: number[];
}

/** Several coordinators with one real database, of which only one may be active. */
describe('the leadership of the coordinators', () => {
  let postgres: PostgresForTest;
  let database: Database;
  let candidates: Candidate[];
  /** The monotonic clock of all candidates. Only the tests advance it. */
  let nowMs = 0;
  let epoch = 1;

  beforeAll(async () => {
    postgres = newPostgresForTest();
    database = await postgres.open('coordinator', ['coordinator']);
  });
  beforeEach(() => {
    candidates = [];
  });
  afterEach(async () => {
    for (const { leadership, sql } of candidates) {
      sql.resume();
      await leadership.stop();
    }
  });
  afterAll(() => postgres.remove());

  const advanceClock = (ms: number): void => {
    nowMs += ms;
  };
  /** The latest renewal then looks as it would after a jump of the database's clock in the other direction. */
  const shiftRenewal = (hours: number): Promise<unknown> =>
    database.run(
      {
        name: 'shift-renewal',
        text: "UPDATE coordinator.leadership SET renewed_at = renewed_at + $1 * interval '1 hour'",
      },
      [hours],
    );
  const newCandidate = (
    processName: string,
    failpoints: Failpoints = noFailpoints,
    nodePatience = 1,
  ): Candidate => {
    const sql = new PausableSql(database);
    const left: number[] = [];
    let entered = 0;
    const leadership = new Leadership({
      sql,
      processName,
      nodePatience,
      firstTerm: () => firstTermOf(epoch),
      callbacks: {
        enter: (term) => {
          entered = term;
          return Promise.resolve();
        },
        leave: () => void left.push(entered),
        settle: () => Promise.resolve(),
      },
      failpoints,
      metrics: newMetricsForTest(),
      logger: silent,
      clock: { ...systemClock, nowMs: () => nowMs },
    });
    const candidate = { leadership, sql, left };
    candidates.push(candidate);
    return candidate;
  };
  const active = ({ leadership }: Candidate): Promise<number> =>
    waitUntil('a coordinator is active', deadlineMs, () => Promise.resolve(leadership.activeTerm));
  const newLog = (sql: Sql, term: number, termEnded = (): void => undefined): GroupCommitLog =>
    new GroupCommitLog({ sql, term, termEnded, metrics: newMetricsForTest(), logger: silent });
  const newTransaction = (): Transaction => ({
    gid: randomUUID(),
    protocol: '2pc',
    branches: [],
    correlationId: 'a-request',
  });

  describe('with a tolerance for saturated nodes', () => {
    async function watchPausedCoordinator(): Promise<Candidate> {
      const [one, standby] = [newCandidate('one'), newCandidate('other', noFailpoints, 4)];
      await one.leadership.start();
      await one.sql.pause();
      await standby.leadership.start();
      return standby;
    }

    it('passes to a standby whose own rounds are late only after four leases', async () => {
      const standby = await watchPausedCoordinator();
      advanceClock(4 * leaseMs);
      await standby.sql.nextRound();
      expect(standby.leadership.activeTerm).toBeUndefined();
      advanceClock(1);
      await active(standby);
    });

    it('passes to a standby whose own rounds are on time after one lease', async () => {
      const standby = await watchPausedCoordinator();
      for (let third = 0; third < 3; third += 1) {
        advanceClock(leaseMs / 3 + 1);
        await standby.sql.nextRound();
      }
      expect(await active(standby)).toBeGreaterThan(0);
    });
  });

  it('is granted to the first coordinator, which keeps it by renewals', async () => {
    const [one, other] = [newCandidate('one'), newCandidate('other')];
    await one.leadership.start();
    const term = one.leadership.activeTerm;
    expect(term).toBeGreaterThan(0);
    await other.leadership.start();
    for (let lease = 0; lease < 2; lease += 1) {
      advanceClock(leaseMs);
      await one.sql.nextRound();
      await other.sql.nextRound();
    }
    expect([one.leadership.activeTerm, other.leadership.activeTerm]).toEqual([term, undefined]);
  });

  it('is granted to exactly one of several concurrent coordinators', async () => {
    const many = Array.from({ length: 6 }, (_, index) => newCandidate(`candidate-${index}`));
    await Promise.all(many.map(({ leadership }) => leadership.start()));
    expect(many.filter(({ leadership }) => leadership.activeTerm !== undefined)).toHaveLength(1);
  });

  it('passes to a standby within 2 s of the last renewal, with a higher term', async () => {
    const [one, other] = [newCandidate('one'), newCandidate('other')];
    await one.leadership.start();
    const term = await active(one);
    await other.leadership.start();
    await one.sql.pause();
    await other.sql.nextRound();
    advanceClock(leaseMs);
    await other.sql.nextRound();
    expect(other.leadership.activeTerm).toBeUndefined();
    // The standby has seen the last renewal one interval later at most.
    advanceClock(2_000 - renewMs - leaseMs);
    expect(await active(other)).toBe(term + 1);

    // The paused coordinator loses its term when it checks the lease.
    one.sql.resume();
    await waitUntil('it has noticed', deadlineMs, () => Promise.resolve(one.left.length > 0 || undefined));
    expect(one.left).toEqual([term]);
    expect(one.leadership.activeTerm).toBeUndefined();
    expect(other.leadership.activeTerm).toBe(term + 1);
  });

  it.each([8, -8])('lasts exactly one lease although its renewal is shifted by %d hours', async (hours) => {
    const [one, other] = [newCandidate('one'), newCandidate('other')];
    await one.leadership.start();
    const term = await active(one);
    await one.sql.pause();
    await shiftRenewal(hours);
    await other.leadership.start();
    expect(other.leadership.activeTerm).toBeUndefined();
    advanceClock(leaseMs + 1);
    expect(await active(other)).toBe(term + 1);
  });

  it('returns at once to its holder after a restart with a corrected clock', async () => {
    const [killed, restarted] = [newCandidate('one'), newCandidate('one')];
    await killed.leadership.start();
    const term = await active(killed);
    await killed.sql.pause();
    await shiftRenewal(8);
    await restarted.leadership.start();
    expect(restarted.leadership.activeTerm).toBe(term + 1);
  });

  it('passes at once when it is released, without waiting for the end of the lease', async () => {
    const [one, other] = [newCandidate('one'), newCandidate('other')];
    await one.leadership.start();
    const term = await active(one);
    await other.leadership.start();
    // The clock stands still.
    await one.leadership.stop();
    expect(await active(other)).toBe(term + 1);
  });

  it('does not pass if the takeover fails', async () => {
    let failing = true;
    const failpoints: Failpoints = {
      hit: (point) =>
        failing && point === 'coordinator.takeover.before-log'
          ? Promise.reject(new InjectedFault(point))
          : undefined,
    };
    const one = newCandidate('one', failpoints);
    await one.leadership.start();
    expect(one.leadership.activeTerm).toBeUndefined();
    failing = false;
    expect(await active(one)).toBeGreaterThan(0);
  });

  it('allows writes in the current term, and none after the next one has begun', async () => {
    const [one, other] = [newCandidate('one'), newCandidate('other')];
    await one.leadership.start();
    const term = await active(one);
    let hasTermEnded = false;
    const log = newLog(database, term, () => (hasTermEnded = true));
    const [before, after] = [newTransaction(), newTransaction()];
    await log.append(before, { kind: 'begin' }, true);
    await other.leadership.start();
    await one.leadership.stop();
    const next = await active(other);

    let isWritten = false;
    void log.append(after, { kind: 'commit' }, true).then(() => (isWritten = true));
    await waitUntil('the log reports the end of its term', deadlineMs, () =>
      Promise.resolve(hasTermEnded || undefined),
    );
    const gids = (await newLog(database, next).readOpen()).map(({ transaction }) => transaction.gid);
    expect(gids).toContain(before.gid);
    const [{ found } = { found: -1 }] = await database.run<{ found: number }>(
      { name: 'test-found', text: 'SELECT count(*) AS found FROM coordinator.log WHERE gid = $1' },
      [after.gid],
    );
    expect([found, isWritten]).toEqual([0, false]);
  });

  it('loses no write during a takeover: each write is complete before it, or rejected', async () => {
    for (let round = 0; round < 20; round += 1) {
      const one = newCandidate(`one-${round}`);
      await one.leadership.start();
      const term = await active(one);
      await one.leadership.stop();
      const transaction = newTransaction();
      let wrote: boolean | undefined;
      const log = newLog(database, term, () => (wrote = false));
      void log.append(transaction, { kind: 'begin' }, true).then(() => (wrote = true));
      const next = newCandidate(`next-${round}`);
      await next.leadership.start();
      const seen = (await newLog(database, await active(next)).readOpen()).some(
        ({ transaction: { gid } }) => gid === transaction.gid,
      );
      await waitUntil('the log has answered', deadlineMs, () =>
        Promise.resolve(wrote === undefined ? undefined : true),
      );
      expect(seen).toBe(wrote);
      await next.leadership.stop();
    }
  });

  it('continues after the terms of its participants only while its log has no committed transaction', async () => {
    const one = newCandidate('one');
    const nextTerm = async (reportedTerm?: number) => {
      one.leadership.depose(await active(one), 'a test', reportedTerm);
      return waitUntil('the next term', deadlineMs, async () => {
        advanceClock(leaseMs + 1);
        return one.leadership.activeTerm;
      });
    };
    await one.leadership.start();
    expect(await nextTerm(2_000_005)).toBe(2_000_006);
    epoch = 2;
    expect(await nextTerm()).toBe(3_000_001);

    await newLog(database, 3_000_001).append(newTransaction(), { kind: 'end' }, true);
    expect(await nextTerm(5_000_001)).toBe(3_000_002);
  });
});
