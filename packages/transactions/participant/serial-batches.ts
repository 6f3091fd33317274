import { hasSqlState, sqlState, type Sql } from '#database/postgres/sql.js';
import type { Clock } from '../runtime/clock.js';
import { UsualDuration } from '../runtime/usual-duration.js';
import type { BranchDatabase } from './branch-database.js';

/** Each branch has a savepoint, and PostgreSQL gets slower with more than 64 subtransactions in a transaction. */
const maxBranches = 32;
/** The time that the steps of a batch should take together. Slow steps therefore run alone, on several connections. */
const budgetMs = 40;
/** Business SQL locks rows in any order, so two batches can deadlock. This timeout ends the deadlock early. */
const beginBatch = 'BEGIN; SET LOCAL lock_timeout = 100';
/** After a batch has failed, branches run alone for this time, because the next batch would probably fail too. */
const pauseMs = 10_000;

/** Gives the batches of a handler of `defineHandler` one database transaction each, so that their branches share a commit. */
export class SerialBatches {
  private readonly branchDuration = new UsualDuration();
  private aloneUntilMs = -Infinity;

  constructor(
    private readonly database: BranchDatabase,
    private readonly clock: Clock,
  ) {
    // Branches run alone until they have proved to be quick.
    this.branchDuration.ms = budgetMs;
  }

  /** The number of branches that the next batch may have. */
  get maxSize(): number {
    if (this.clock.nowMs() < this.aloneUntilMs) return 1;
    return Math.max(1, Math.min(maxBranches, Math.floor(budgetMs / this.branchDuration.ms)));
  }

  /** If this throws, the caller must run each branch of the batch alone. */
  async run<Result>(size: number, work: (sql: Sql) => Promise<Result>): Promise<Result> {
    const { database, clock } = this;
    const timed = async (sql: Sql): Promise<Result> => {
      const startedAtMs = clock.nowMs();
      const result = await work(sql);
      this.branchDuration.add((clock.nowMs() - startedAtMs) / size);
      return result;
    };
    if (size === 1) return inTransaction(database, timed);
    try {
      return await inTransaction(database, (sql) => withoutLockTimeouts(sql, timed), beginBatch);
    } catch (error) {
      this.aloneUntilMs = clock.nowMs() + pauseMs;
      throw error;
    }
  }
}

/** A pool gives the work a transaction of its own. A session is in its caller's transaction already. */
export function inTransaction<Result>(
  sql: Sql | BranchDatabase,
  work: (sql: Sql) => Promise<Result>,
  begin = 'BEGIN',
): Promise<Result> {
  if (!('session' in sql)) return work(sql);
  return sql.session(async (session) => {
    const [, result] = await Promise.all([session.command(begin), work(session)]);
    await session.command('COMMIT');
    return result;
  });
}

/** A step may catch a lock timeout, and refuse. Alone it might have got the lock, so its batch fails nevertheless. */
async function withoutLockTimeouts<Result>(sql: Sql, work: (sql: Sql) => Promise<Result>): Promise<Result> {
  let lockTimeout: Error | undefined;
  const result = await work({
    run: (statement, values) =>
      sql.run(statement, values).catch((error: Error) => {
        if (hasSqlState(error, sqlState.lockNotAvailable)) lockTimeout = error;
        throw error;
      }),
  });
  if (lockTimeout !== undefined) throw lockTimeout;
  return result;
}
