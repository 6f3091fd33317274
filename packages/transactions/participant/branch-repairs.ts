import { Problem } from '#contract/errors/problem.js';
import { sqlState, sqlStateOf, type Sql, type Statement } from '#database/postgres/sql.js';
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
}

/** Makes the repairs of one transaction take turns, also on different instances. */
const awaitTurn: Statement<{ isPrepared: boolean }> = {
  name: 'repair-await-turn',
  text: `
    SELECT pg_advisory_xact_lock(7415004, hashtext($1)), EXISTS (
      SELECT FROM pg_prepared_xacts WHERE database = current_database() AND gid LIKE $1 || '/%') AS "isPrepared"`,
};

/** The SQLSTATE classes of errors that no retry changes: wrong data, a violated constraint, and RAISE. */
const lastingError = /^(22|23|P0)/;

/** Brings the books of a branch to their goal. It reads, changes and reads again in one database transaction. */
export class BranchRepairs {
  /** Returns the doubts that concern all branches of this service. */
  findServiceDoubts: (sql: Sql) => Promise<string[]> = () => Promise.resolve([]);

  constructor(private readonly database: BranchDatabase) {}

  /** A rehearsal does the same work, and rolls it back. Throws if the outcome is unknown. */
  run(handler: BranchHandler, goal: BranchGoal, isRehearsal: boolean): Promise<BranchRepair> {
    return this.database.session(async (session) => {
      await session.command('BEGIN');
      const [turn] = await session.run(awaitTurn, [goal.gid]);
      if (turn?.isPrepared === true) throw new Problem('upstream-unavailable', 'A branch is still prepared');
      const found = await inspect(session, handler, goal);
      const { difference } = found;
      const doubts = isRehearsal || difference !== undefined ? await this.findDoubts(session, found) : [];
      // An undo writes the fence even if there is no work, so that a late message cannot do the work.
      const mustWrite = difference !== undefined || !(goal.isWanted || isRehearsal);
      const result: BranchRepair = {
        difference,
        doubts,
        ...(mustWrite && doubts.length === 0 && (await this.correct(session, handler, goal, found))),
      };
      const commits = !isRehearsal && result.doubts.length === 0 && result.refusal === undefined;
      await session.command(commits ? 'COMMIT' : 'ROLLBACK');
      if (commits) found.committed?.();
      return result;
    });
  }

  private async findDoubts(sql: Sql, found: Inspection): Promise<string[]> {
    return [...(await found.findDoubts()), ...(await this.findServiceDoubts(sql))];
  }

  private async correct(
    sql: Sql,
    handler: BranchHandler,
    goal: BranchGoal,
    found: Inspection,
  ): Promise<Partial<BranchRepair>> {
    const impossible = (why: string): Partial<BranchRepair> => ({
      doubts: [`${handler.action.name} cannot be corrected: ${why}. Decide whether to settle it by hand`],
    });
    try {
      const refusal = await found.correct();
      if (refusal !== undefined) return goal.isWanted ? { refusal } : impossible(refusal);
      const { difference } = await inspect(sql, handler, goal);
      // The business SQL of `defineHandler` may itself have the bug that caused the damage.
      const ranBusinessSql = handler.runsAlone === true && found.difference !== undefined;
      const isWrong =
        difference !== undefined || (ranBusinessSql && (await this.findDoubts(sql, found)).length > 0);
      return isWrong ? impossible('the stable version would leave wrong books') : {};
    } catch (error) {
      const state = sqlStateOf(error) ?? '';
      if (state === sqlState.retired)
        return impossible('the transaction is retired, so its books were right, and have changed since');
      if (lastingError.test(state)) return impossible((error as Error).message);
      throw error;
    }
  }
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
