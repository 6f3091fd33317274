import { preparesTransactions, type ProtocolName } from '#contract/choices.js';
import { acknowledgesNothing, type Session, type Statement } from '#database/postgres/sql.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import { sleep, systemClock, type Clock } from '../runtime/clock.js';
import type { BranchDatabase } from './branch-database.js';
import { done, doneBefore, type Answer } from './branch-message.js';
import { only, type ApplyResult, type BranchHandler, type BranchWork } from './branch-handler.js';
import { turnMs, TurnOver } from './vote-turns.js';

/** A vote about one branch. */
export interface Ballot {
  /** Of the prepared transaction. */
  readonly name: string;
  readonly handler: BranchHandler;
  readonly branch: BranchWork;
  /** Whether an earlier message has prepared the branch. */
  readonly wasPrepared: () => Promise<boolean>;
  /** Runs in the same transaction, once the fence is written. If it returns a code, the vote is no and nothing is done. */
  readonly objection?: (session: Session) => Promise<string | undefined>;
}

/**
 * Time that a first attempt may wait for a lock. Then it checks whether its own prepared transaction holds
 * the lock.
 */
const suspiciousWaitMs = 200;

/**
 * While another connection commits or rolls back a prepared transaction, PostgreSQL rejects a second command for that
 * transaction as "busy". The second command is repeated after each of these pauses, and fails if it is still rejected.
 */
const busyPausesMs = [10, 50, 250, 1_000];

/** How often a blocked abort looks for a vote of its own branch. */
const lateVoteCheckMs = 100;

const findPrepared: Statement<unknown> = {
  name: 'find-prepared',
  text: 'SELECT 1 FROM pg_prepared_xacts WHERE gid = $1 AND database = current_database()',
};

const maxPrepared: Statement<{ max: string }> = {
  name: 'max-prepared',
  text: "SELECT current_setting('max_prepared_transactions') AS max",
  writersOf: acknowledgesNothing,
};

/** The vote of a server without prepared transactions. */
const switchedOff: Answer = {
  type: 'refused',
  code: 'prepared-transactions-off',
  did: 'refused prepared-transactions-off',
};

/**
 * @param protocol the default protocol of transactions
 * @throws Error with the required change, if the database does not support the protocol
 */
export async function requirePreparedTransactions(
  database: Pick<BranchDatabase, 'run'>,
  protocol: ProtocolName,
): Promise<void> {
  if (!preparesTransactions(protocol) || (await allowsPrepared(database))) return;
  throw new Error(
    `orders.protocol is ${protocol}, but the database server has prepared transactions off: ` +
      'set max_prepared_transactions to one for each branch in flight (256 for example) and restart it, ' +
      'or choose another protocol (saga, tcc)',
  );
}

/** Votes and decisions as prepared transactions (PREPARE TRANSACTION) of one database. */
export class PreparedTransactions {
  /** @param waitsInTurns whether the votes of a handler throw `TurnOver` instead of waiting for a lock */
  constructor(
    private readonly database: BranchDatabase,
    private readonly clock: Clock = systemClock,
    private readonly waitsInTurns: (handler: BranchHandler) => boolean = () => false,
  ) {}

  /**
   * Votes. A yes is durable before the response.
   *
   * @throws Error if the vote is unknown. The coordinator asks again.
   */
  async prepare(ballot: Ballot): Promise<Answer> {
    try {
      if (this.waitsInTurns(ballot.handler)) return await this.voteForOneTurn(ballot);
      return await this.database.session((session) => this.vote(session, ballot, 'BEGIN'));
    } catch (error) {
      if (error instanceof PreparedBefore) return doneBefore;
      if (hasSqlState(error, sqlState.objectNotInPrerequisiteState)) return switchedOff;
      throw error;
    }
  }

  private async voteForOneTurn(ballot: Ballot): Promise<Answer> {
    const answer = await this.database.session(async (session) => {
      try {
        return await this.vote(session, ballot, `BEGIN; SET LOCAL lock_timeout = ${turnMs}`);
      } catch (error) {
        if (!hasSqlState(error, sqlState.lockNotAvailable)) throw error;
        // The locks and the connection must be free before the next turn begins.
        await session.command('ROLLBACK');
        return undefined;
      }
    });
    if (answer !== undefined) return answer;
    if (await ballot.wasPrepared()) return doneBefore;
    throw new TurnOver();
  }

  private async vote(
    session: Session,
    { name, handler, branch, wasPrepared, objection }: Ballot,
    begin: string,
  ): Promise<Answer> {
    const suspicion = this.suspect(wasPrepared);
    const working = Promise.all([session.command(begin), only(handler.apply(session, [branch]))]);
    const objecting = objection?.(session);
    // After an error of the work, the objection fails too, with an error that hides the cause.
    objecting?.catch(() => undefined);
    const [, applied] = await Promise.race([working, suspicion.confirmed]).finally(suspicion.end);
    const objected = await objecting;
    if (objected !== undefined) {
      await session.command('ROLLBACK');
      return { type: 'refused', code: objected };
    }
    if (applied.result === 'refused' || !applied.fresh) {
      // A rejection is durable too: the branch must not vote yes later.
      await session.command('COMMIT');
      return answerWithoutVote(applied);
    }
    const tag = await session.command(`PREPARE TRANSACTION '${name}'`);
    // In a failed transaction, PREPARE TRANSACTION rolls back. This tag is the only sign of it.
    if (tag !== 'PREPARE') throw new Error(`PREPARE TRANSACTION answered ${tag}`);
    return done('prepared', true);
  }

  /** False if no prepared transaction has this name. */
  commit(name: string): Promise<boolean> {
    return this.end('commit-prepared', `COMMIT PREPARED '${name}'`);
  }

  rollback(name: string): Promise<boolean> {
    return this.end('rollback-prepared', `ROLLBACK PREPARED '${name}'`);
  }

  /**
   * Waits for `aborting`, which writes the fence of an aborted branch. A vote that was in flight may be prepared meanwhile,
   * and then holds the lock on that fence. So `rollBackVote` runs at intervals until `aborting` has ended.
   */
  async unblock<Result>(aborting: Promise<Result>, rollBackVote: () => Promise<unknown>): Promise<Result> {
    let isOver = false;
    let cancel = (): void => undefined;
    const tryLater = (): void => {
      if (!isOver)
        cancel = this.clock.after(lateVoteCheckMs, () => void rollBackVote().then(tryLater, tryLater));
    };
    tryLater();
    try {
      return await aborting;
    } finally {
      isOver = true;
      cancel();
    }
  }

  async exists(name: string): Promise<boolean> {
    return (await this.database.run(findPrepared, [name])).length > 0;
  }

  private async end(metric: string, command: string, attempt = 0): Promise<boolean> {
    try {
      await this.database.command(metric, command);
      return true;
    } catch (error) {
      if (hasSqlState(error, sqlState.undefinedObject)) return false;
      const pauseMs = busyPausesMs[attempt];
      if (pauseMs === undefined || !hasSqlState(error, sqlState.objectNotInPrerequisiteState)) throw error;
      await sleep(this.clock, pauseMs);
      return this.end(metric, command, attempt + 1);
    }
  }

  /**
   * `confirmed` rejects if the work waits for long and a branch is already prepared: a caller that has lost
   * its state restarts at attempt 1. This closes the waiting connection.
   */
  private suspect(wasPrepared: Ballot['wasPrepared']): {
    readonly confirmed: Promise<never>;
    readonly end: () => void;
  } {
    let isOver = false;
    let cancel = (): void => undefined;
    const confirmed = new Promise<never>((_resolve, reject) => {
      const look = async (): Promise<void> => {
        if ((await wasPrepared()) && !isOver) reject(new PreparedBefore());
      };
      cancel = this.clock.after(suspiciousWaitMs, () => void look().catch(() => undefined));
    });
    const end = (): void => {
      isOver = true;
      cancel();
    };
    return { confirmed, end };
  }
}

class PreparedBefore extends Error {}

function answerWithoutVote(applied: ApplyResult): Answer {
  if (applied.result === 'applied') return doneBefore;
  return { type: 'refused', code: applied.code, did: `refused ${applied.code}` };
}

export async function allowsPrepared(database: Pick<BranchDatabase, 'run'>): Promise<boolean> {
  const [row] = await database.run(maxPrepared, []);
  return row?.max !== '0';
}
