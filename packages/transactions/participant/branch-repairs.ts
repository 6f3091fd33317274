import { Problem } from '#contract/errors/problem.js';
import { sqlState, sqlStateOf, type Session, type Sql, type Statement } from '#database/postgres/sql.js';
import type { BranchDatabase } from './branch-database.js';
import { only, type BranchGoal, type BranchHandler, type Inspection } from './branch-handler.js';

/** The result of the repair of one branch. With a doubt or a refusal, nothing has changed. */
export interface BranchRepair {
  /** How the books differed from the goal; undefined if they did not. */
  readonly difference: string | undefined;
  /** Why the books do not prove what has happened, and what a person has to decide. */
  readonly doubts: readonly string[];
  /** The code with which the branch refuses its work, such as `insufficient-funds`. */
  readonly refusal?: string | undefined;
  /** True if there were doubts before the change was tried. */
  readonly isUnproven?: boolean;
  /** True if the change depends on data that customers change, so that it can fail after a successful rehearsal. */
  readonly isFallible?: boolean;
}

/** The repair of one transaction, as far as it concerns this service. */
export interface RehearsalStep {
  readonly branches: readonly { readonly handler: BranchHandler; readonly goal: BranchGoal }[];
  /** True if the later steps of the rehearsal see the changes of this step. */
  readonly isKept: boolean;
}

/** A `sequence` rehearses many transactions while it holds their locks, so it omits the slow search for doubts. */
type Mode = 'repair' | 'rehearsal' | 'sequence';

/** Makes the repairs of one transaction take turns, also on different instances. */
const awaitTurn: Statement<{ isPrepared: boolean }> = {
  name: 'repair-await-turn',
  text: `
    SELECT pg_advisory_xact_lock(7415004, hashtext($1)), EXISTS (
      SELECT FROM pg_prepared_xacts WHERE database = current_database() AND gid LIKE $1 || '/%') AS "isPrepared"`,
};

/** The SQLSTATE classes of errors that no retry changes: wrong data, a violated constraint, wrong SQL, and RAISE. */
const lastingSqlState = /^(2[0-3]|42|44|P0)/;

/** Brings the books of a branch to their goal. It reads, changes and reads again in one database transaction. */
export class BranchRepairs {
  /** Returns the doubts that concern all branches of this service. */
  findServiceDoubts: (sql: Sql) => Promise<string[]> = () => Promise.resolve([]);

  constructor(private readonly database: BranchDatabase) {}

  /** Throws if the outcome is unknown. */
  run(handler: BranchHandler, goal: BranchGoal, isRehearsal = false): Promise<BranchRepair> {
    return this.database.session(async (session) => {
      await session.command('BEGIN');
      const [result, found] = await this.attempt(
        session,
        handler,
        goal,
        isRehearsal ? 'rehearsal' : 'repair',
      );
      const commits = !isRehearsal && isPossible(result);
      await session.command(commits ? 'COMMIT' : 'ROLLBACK');
      if (commits) found.committed?.();
      return result;
    });
  }

  /** Does the work of all steps in one database transaction, and rolls it back. Returns the results of each step. */
  rehearse(steps: readonly RehearsalStep[], mode: Exclude<Mode, 'repair'>): Promise<BranchRepair[][]> {
    return this.database.session(async (session) => {
      await session.command('BEGIN');
      const results: BranchRepair[][] = [];
      for (const { branches, isKept } of steps) {
        const ofStep: BranchRepair[] = [];
        await session.command('SAVEPOINT step');
        for (const { handler, goal } of branches) {
          await session.command('SAVEPOINT branch');
          const [result] = await this.attempt(session, handler, goal, mode);
          if (!isPossible(result)) await session.command('ROLLBACK TO branch');
          ofStep.push(result);
        }
        if (!isKept || !ofStep.every(isPossible)) await session.command('ROLLBACK TO step');
        await session.command('RELEASE step');
        results.push(ofStep);
      }
      await session.command('ROLLBACK');
      return results;
    });
  }

  /** Corrects a branch in the open transaction of `session`. If that is not possible, the caller must roll back. */
  private async attempt(
    session: Session,
    handler: BranchHandler,
    goal: BranchGoal,
    mode: Mode,
  ): Promise<[BranchRepair, Inspection]> {
    const [turn] = mode === 'sequence' ? [] : await session.run(awaitTurn, [goal.gid]);
    if (turn?.isPrepared === true) throw new Problem('upstream-unavailable', 'A branch is still prepared');
    const found = await inspect(session, handler, goal);
    const { difference } = found;
    const differs = difference !== undefined;
    const seeksDoubts = mode === 'rehearsal' || (mode === 'repair' && differs);
    const doubts = seeksDoubts ? await this.findDoubts(session, found) : [];
    if (doubts.length > 0) return [{ difference, doubts, isUnproven: true }, found];
    // An undo writes the fence even if there is no work, so that a late message cannot do the work.
    const mustWrite = differs || (mode === 'repair' && !goal.isWanted);
    const obstacle = mustWrite ? await this.correct(session, handler, goal, found) : {};
    const isFallible = differs && (goal.isWanted || !(found.isUndoSafe ?? handler.isFinal));
    return [{ difference, doubts, isFallible, ...obstacle }, found];
  }

  private async findDoubts(sql: Sql, found: Inspection): Promise<string[]> {
    return [...(await found.findDoubts()), ...(await this.findServiceDoubts(sql))];
  }

  private async correct(
    sql: Session,
    handler: BranchHandler,
    goal: BranchGoal,
    found: Inspection,
  ): Promise<Partial<BranchRepair>> {
    const impossible = (why: string): Partial<BranchRepair> => ({
      doubts: [
        `${handler.action.name} cannot be ${goal.isWanted ? 'corrected' : 'undone'}: ${why}. Decide whether to settle it by hand`,
      ],
    });
    try {
      const refusal = await found.correct();
      if (refusal !== undefined) return goal.isWanted ? { refusal } : impossible(refusal);
      // A rehearsal never commits, so it would not notice a violation of a deferred constraint.
      await sql.command('SET CONSTRAINTS ALL IMMEDIATE');
      await sql.command('SET CONSTRAINTS ALL DEFERRED');
      const { difference } = await inspect(sql, handler, goal);
      // The business SQL of `defineHandler` may itself have the bug that caused the damage.
      const ranBusinessSql = handler.runs !== undefined && found.difference !== undefined;
      const isWrong =
        difference !== undefined || (ranBusinessSql && (await this.findDoubts(sql, found)).length > 0);
      return isWrong ? impossible('the stable version would leave a wrong ledger') : {};
    } catch (error) {
      if (sqlStateOf(error) === sqlState.retired)
        return impossible('the transaction is retired, so its ledger was right, and has changed since');
      if (isLasting(error)) return impossible((error as Error).message);
      throw error;
    }
  }
}

function isPossible({ doubts, refusal }: BranchRepair): boolean {
  return doubts.length === 0 && refusal === undefined;
}

/** The database client reports a lost server as a `Problem`. Any other error without an SQLSTATE is the handler's own. */
function isLasting(error: unknown): boolean {
  const state = sqlStateOf(error);
  if (state !== undefined) return lastingSqlState.test(state);
  return !(error instanceof Problem) || error.httpStatus < 500;
}

/** For a handler without `inspect`, the fence is the only record of the work. */
async function inspect(sql: Sql, handler: BranchHandler, goal: BranchGoal): Promise<Inspection> {
  if (handler.inspect !== undefined) return handler.inspect(sql, goal);
  const { state } = (await handler.find(sql, goal)) ?? {};
  const isDone = state === 'applied' || state === 'confirmed';
  const isRight = isDone === goal.isWanted && state !== 'tried';
  return {
    difference: isRight
      ? undefined
      : `${handler.action.name} from ${state ?? 'nothing'} to ${goal.isWanted ? 'applied' : 'nothing'}`,
    findDoubts: () => Promise.resolve([]),
    async correct() {
      if (!goal.isWanted || state === 'tried') {
        await (goal.isWanted ? handler.confirm(sql, [goal]) : handler.undo(sql, goal));
        return undefined;
      }
      const result = await (state === undefined ? only(handler.apply(sql, [goal])) : handler.redo(sql, goal));
      return result.result === 'refused' ? result.code : undefined;
    },
  };
}
