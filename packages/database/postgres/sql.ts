import pg from 'pg';
import type { SynchronousMode } from '#contract/choices.js';

export { hasSqlState, sqlState } from './sql-state.js';

/**
 * A named statement. PostgreSQL parses it once for each connection, and metrics have its name as a label.
 * `Row` is the type of a returned row.
 */
export interface Statement<Row> {
  readonly name: string;
  readonly text: string;
  /** Exists only to carry the type. */
  readonly row?: Row;
  /**
   * True for a periodic statement that no request waits for. The process then still counts as resting, and probes the
   * primary less often.
   */
  readonly isBackground?: boolean;
  /**
   * An optional optimization for the synchronous modes (see durability.ts). Returns true if `rows` prove that the
   * statement has changed or locked a row. The statement's own commit has then waited for the replica, so no additional
   * write is needed to confirm the result.
   */
  hasWritten?(rows: readonly Row[]): boolean;
  /**
   * An optional optimization for reads in the synchronous modes (see durability.ts). Returns the ids of the
   * transactions that wrote `rows`. If a replica is known to have all these transactions, the read does not wait for a
   * replica, and so it also works while the replicas are down.
   */
  writersOf?(rows: readonly Row[]): readonly string[];
}

/**
 * Returns true if there is a row. Use it as `Statement.hasWritten` if the statement returns only rows that it has
 * changed or locked.
 */
export const anyRow = (rows: readonly unknown[]): boolean => rows.length > 0;

/**
 * Returns the id of the transaction that wrote each row. Use it as `Statement.writersOf` for a SELECT from one table
 * that includes the system column `xmin`. If the rows lack that column, the read waits for a replica.
 */
export const xminOfRows = (rows: readonly object[]): string[] =>
  rows.map((row) => ('xmin' in row ? String(row.xmin) : 'unknown'));

/**
 * Use this as `Statement.writersOf` for a read that confirms nothing to a customer or to another service, such as a
 * health check or the product catalogue. The read then never waits for a replica, so it may return data that a failover
 * later loses.
 */
export const acknowledgesNothing = (): readonly string[] => [];

export interface DiagnosticSql extends Sql {
  /** Reads from a replica if there is one, so its results can be outdated. */
  readonly onReplica?: Sql;
}

/** Wraps `sql` so that no result waits for a replica. Use it for diagnostics that must work while replicas are down. */
export function forDiagnosis(
  sql: Sql & { readonly members?: { readonly synchronous?: SynchronousMode; replicas?(): readonly Sql[] } },
): DiagnosticSql {
  const run: Sql['run'] = (statement, values) =>
    sql.run({ ...statement, writersOf: acknowledgesNothing }, values);
  const runOnReplica: Sql['run'] = (statement, values) => {
    // A read can delay the replay of a replica, for which each commit waits under `remote_apply`.
    const [replica] = sql.members?.synchronous === 'remote_apply' ? [] : (sql.members?.replicas?.() ?? []);
    return replica?.run(statement, values).catch(() => run(statement, values)) ?? run(statement, values);
  };
  return { run, onReplica: { run: runOnReplica } };
}

/** Runs statements: on the pool (each in its own transaction), or in one transaction. */
export interface Sql {
  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]>;
}

/** A connection for related statements. They are pipelined, that is, sent without waiting for responses. */
export interface Session extends Sql {
  /** Runs a command without parameters (BEGIN, PREPARE TRANSACTION …) and returns its command tag. */
  command(text: string): Promise<string>;
}

// bigint columns hold minor units and counts, all below 2^53, the largest integer that a number holds exactly.
const int8Oid = 20;
pg.types.setTypeParser(int8Oid, Number);

/** Undefined for errors that did not come from the server. */
export function sqlStateOf(error: unknown): string | undefined {
  return error instanceof pg.DatabaseError ? error.code : undefined;
}

/**
 * Class 08 is a broken connection, class 57P a server that stops or starts, and 53300 a full server. An error
 * without an SQLSTATE did not come from the server.
 */
export function isConnectionFailure(state: string | undefined): boolean {
  return state === undefined || state.startsWith('08') || state.startsWith('57P') || state === '53300';
}

/**
 * True if the role lacks the privilege CONNECT, which services/evolve/moved-databases.ts takes away. The name of the routine
 * does not depend on the server's language (src/backend/utils/init/postinit.c).
 */
export function isClosedDatabase(error: unknown): error is Error {
  return sqlStateOf(error) === '42501' && (error as { routine?: string }).routine === 'CheckMyDatabase';
}
