import type { Statement } from '#database/postgres/sql.js';
import type { BatchRow } from './fence.js';

/**
 * The business SQL of an action that executes a whole batch of branches in one statement. `fencedStatements` adds the
 * row locks and the fences (the rows that record each branch's state, so that a repeated message has no effect).
 * `verdict`, `apply`, `try`, `confirm` and `cancel` are lists of common table expressions (CTEs).
 *
 * Every statement has the array parameters $1 (gids) and $2 (branch numbers). The column `place` is the position of a
 * branch in these arrays, counted from 1.
 */
export interface BusinessSql {
  readonly schema: string;
  /** The names of the statements for `apply` and `try`. Metrics show them after the name of the schema. */
  readonly names: { readonly apply: string; readonly try: string };
  /** The table whose rows the branches compete for, its primary key, and the columns that `verdict` reads. */
  readonly locked: { readonly table: string; readonly key: string; readonly columns: string };
  /** The column of `items`, `reservations` and `ledger` that refers to the primary key of the `locked` table. */
  readonly foreignKey: string;
  /** The table in which `try` stores its reservations, by gid and branch. */
  readonly reservations: string;
  /** The table in which completed work is recorded, by gid and branch, and the value of its column `kind` for such work. */
  readonly ledger: { readonly table: string; readonly kind: string };
  /**
   * An SQL table expression, such as `unnest(...)`, that turns the parameters $3 and higher into one row for each item
   * that a branch asks for. Each row has the `place` of its branch.
   */
  readonly items: string;
  /**
   * Decides which branches succeed. Reads the CTEs `wanted` (the rows of `items`) and `locked` (the business rows that
   * they refer to), and defines `verdict (place, code, waits)`. `code` is the reason for a refusal, or NULL. `waits` is
   * true if there is enough money or stock for the branch alone, but not together with the earlier branches of its
   * batch. Such a branch runs again in the next statement, so the results follow the order of arrival.
   */
  readonly verdict: string;
  /** Makes the business change, such as a debit, for the rows of the CTE `accepted`: the items that passed `verdict`. */
  readonly apply: string;
  /** Stores a reservation for each row of the CTE `accepted`. */
  readonly try: string;
  /**
   * Makes reservations final. The statement has already deleted them from their table, and the CTE `released` has
   * their rows.
   */
  readonly confirm: string;
  /**
   * Gives back the money or stock of cancelled branches. The CTE `released` has their deleted reservations, and the CTE
   * `reversed` has the ledger entries of their completed work.
   */
  readonly cancel: string;
}

type Step = 'apply' | 'try' | 'redo' | 'confirm' | 'cancel' | 'undo';

/**
 * Returns the statements that `Fence` runs for an action. Each statement changes the data and the fences atomically.
 *
 * The lock order prevents deadlocks: a statement first locks the business rows, sorted by key, and then the fences.
 *
 * PostgreSQL may execute a join by reading a whole index. To prevent that, the statements read fences with subqueries,
 * and add a redundant condition `key = ANY (...)` to their joins. Business SQL must do the same when it updates the
 * locked table.
 *
 * `apply` and `try` must compute the columns that have a CHECK constraint from `locked`. The table itself shows a row as it
 * was before the statement waited for the lock, and PostgreSQL checks constraints before it moves on to the latest version.
 */
export function fencedStatements(sql: BusinessSql): Record<Step, Statement<BatchRow>> {
  const named = (name: string, text: string): Statement<BatchRow> => ({
    name: `${sql.schema}-${name}`,
    text,
  });
  return {
    apply: named(sql.names.apply, firstAttempt(sql, 'applied', sql.apply)),
    try: named(sql.names.try, firstAttempt(sql, 'tried', sql.try)),
    redo: named('redo', redo(sql)),
    confirm: named('confirm', confirm(sql)),
    cancel: named('cancel', takeBack(sql, "'applied'")),
    // Unlike `cancel`, `undo` also reverses a branch that TCC has confirmed. Only a repair sends `undo`.
    undo: named('undo', takeBack(sql, "'applied', 'confirmed'")),
  };
}

const branches = 'unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place)';

/** Defines `locked`: the business rows whose keys the query `keys` selects, locked in the order of their keys. */
const lockRows = ({ locked: { table, key, columns } }: BusinessSql, keys: string): string =>
  `locked AS MATERIALIZED (
      SELECT ${columns} FROM ${table}
      WHERE ${key} = ANY (ARRAY(${keys})) ORDER BY ${key} FOR UPDATE
    )`;

/** Defines `wanted`, `locked` and `verdict` for the branches in `asked`. */
const lockAndJudge = (sql: BusinessSql): string => `wanted AS MATERIALIZED (
      SELECT * FROM asked JOIN ${sql.items} USING (place)
    ), ${lockRows(sql, `SELECT ${sql.foreignKey} FROM wanted`)}, ${sql.verdict.trim()}`;

/**
 * Runs `work` (the business SQL of `apply` or `try`) for the branches that have no idempotency record in the table `fence`
 * yet. A branch with a record locks nothing and gets no result row, so a repeated message never waits for another order.
 */
const firstAttempt = (sql: BusinessSql, state: 'applied' | 'tried', work: string): string => `
    WITH asked AS MATERIALIZED (
      SELECT * FROM ${branches}
      WHERE (SELECT state FROM ${sql.schema}.fence WHERE (gid, branch) = (asked.gid, asked.branch)) IS NULL
    ), ${lockAndJudge(sql)}, fenced AS (
      INSERT INTO ${sql.schema}.fence (gid, branch, state, code)
      SELECT gid, branch, CASE WHEN code IS NULL THEN '${state}' ELSE 'refused' END, code
      FROM asked JOIN verdict USING (place) WHERE NOT waits
      ORDER BY gid, branch
      ON CONFLICT DO NOTHING
      RETURNING gid, branch, state, code, ${sql.schema}.require_unretired(gid)
    ), accepted AS MATERIALIZED (
      SELECT wanted.* FROM wanted JOIN fenced USING (gid, branch) WHERE state = '${state}'
    ), ${work.trim()}
    SELECT place, state, code FROM fenced JOIN asked USING (gid, branch)
    UNION ALL SELECT place, 'waiting', NULL FROM verdict WHERE waits`;

/**
 * Applies branches although their fence has the state `cancelled`. This is allowed only for a 3PC branch that the
 * participant has aborted without the coordinator.
 */
const redo = (sql: BusinessSql): string => `
    WITH asked AS MATERIALIZED (SELECT * FROM ${branches}), ${lockAndJudge(sql)}, fenced AS (
      UPDATE ${sql.schema}.fence SET state = 'applied' FROM asked JOIN verdict USING (place)
      WHERE (fence.gid, fence.branch) = (asked.gid, asked.branch) AND fence.state = 'cancelled'
        AND verdict.code IS NULL AND NOT verdict.waits
        AND EXISTS (SELECT FROM ${sql.schema}.three_phase
                    WHERE (gid, branch) = (asked.gid, asked.branch) AND state = 'aborted')
      RETURNING fence.gid, fence.branch, fence.state, fence.code
    ), accepted AS MATERIALIZED (
      SELECT wanted.* FROM wanted JOIN fenced USING (gid, branch)
    ), ${sql.apply.trim()}
    SELECT place, state, code FROM fenced JOIN asked USING (gid, branch)
    UNION ALL SELECT place, 'waiting', NULL FROM verdict WHERE waits
    UNION ALL SELECT place, 'refused', code FROM verdict WHERE code IS NOT NULL`;

/** A condition that is always true. It makes PostgreSQL lock all business rows before it writes the first fence. */
const afterLocks = '(SELECT count(*) FROM locked) >= 0';

/** A query for the rows of `table` that belong to the branch in the current row of `fence`. */
const rowsOfFence = (table: string): string =>
  `SELECT FROM ${table} WHERE gid = ANY ($1::uuid[]) AND (gid, branch) = (fence.gid, fence.branch)`;

const reservedKeys = ({ foreignKey, reservations }: BusinessSql): string =>
  `SELECT ${foreignKey} FROM ${reservations} WHERE gid = ANY ($1::uuid[])`;

/** Defines `released`: deletes and returns the reservations of the branches in `fenced`. */
const release = ({ reservations }: BusinessSql): string => `released AS (
      DELETE FROM ${reservations} AS reservation USING fenced
      WHERE reservation.gid = ANY ($1::uuid[]) AND (reservation.gid, reservation.branch) = (fenced.gid, fenced.branch)
      RETURNING reservation.*
    )`;

/**
 * Confirms branches in the state `tried`. If a confirm and a cancel run concurrently, only the first statement to update the
 * branch's row in `fence` has an effect.
 */
const confirm = (sql: BusinessSql): string => `
    WITH asked AS MATERIALIZED (SELECT * FROM ${branches}), ${lockRows(sql, reservedKeys(sql))}, fenced AS (
      UPDATE ${sql.schema}.fence SET state = 'confirmed' FROM asked
      WHERE fence.gid = ANY ($1::uuid[]) AND (fence.gid, fence.branch) = (asked.gid, asked.branch)
        AND fence.state = 'tried' AND EXISTS (${rowsOfFence(sql.reservations)}) AND ${afterLocks}
      RETURNING fence.gid, fence.branch, fence.state, fence.code
    ), ${release(sql)}, ${sql.confirm.trim()}
    SELECT place, state, code FROM fenced JOIN asked USING (gid, branch)`;

/**
 * Cancels branches whose row in `fence` has the state `tried`, or one of `doneStates`. For an unknown branch, it inserts a
 * row with the state `cancelled`, so that a late `try` or `apply` has no effect.
 */
function takeBack(sql: BusinessSql, doneStates: string): string {
  const { schema, foreignKey, ledger } = sql;
  const isReserved = `EXISTS (${rowsOfFence(sql.reservations)})`;
  const isDone = `EXISTS (${rowsOfFence(ledger.table)} AND kind = '${ledger.kind}')`;
  const keys = `${reservedKeys(sql)}
        UNION ALL SELECT ${foreignKey} FROM ${ledger.table} AS done WHERE gid = ANY ($1::uuid[])
          AND (SELECT state FROM ${schema}.fence WHERE (gid, branch) = (done.gid, done.branch)) IN (${doneStates})`;
  return `
    WITH asked AS MATERIALIZED (SELECT * FROM ${branches}), ${lockRows(sql, keys)}, fenced AS (
      INSERT INTO ${schema}.fence (gid, branch, state)
      SELECT gid, branch, 'cancelled' FROM asked WHERE ${afterLocks} ORDER BY gid, branch
      ON CONFLICT (gid, branch) DO UPDATE SET state = 'cancelled'
      WHERE (fence.state IN (${doneStates}) AND ${isDone}) OR (fence.state = 'tried' AND ${isReserved})
      RETURNING gid, branch, state, code, CASE WHEN NOT ${isReserved} THEN ${schema}.require_unretired(gid) END
    ), ${release(sql)}, reversed AS (
      SELECT done.* FROM ${ledger.table} AS done JOIN fenced USING (gid, branch)
      WHERE done.gid = ANY ($1::uuid[]) AND done.kind = '${ledger.kind}'
    ), ${sql.cancel.trim()}
    SELECT place, state, code FROM fenced JOIN asked USING (gid, branch)`;
}
