import pg from 'pg';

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
   * Optional, for speed in a synchronous mode (durability.ts). Returns true if the result proves that the statement has
   * changed or locked a row. Its own commit then waits for the replica.
   */
  hasWritten?(rows: readonly Row[]): boolean;
  /**
   * Optional, for reads in a synchronous mode (durability.ts). Returns the ids of the transactions that have written the
   * result. If a replica is known to have them all, the read does not wait, and also works while the replicas are down.
   */
  writersOf?(rows: readonly Row[]): readonly string[];
}

/** A `hasWritten` for a statement that returns only the rows that it has changed or locked. */
export const anyRow = (rows: readonly unknown[]): boolean => rows.length > 0;

/** A `writersOf` for a SELECT from one table that also returns the system column `xmin`. Without that column, it waits. */
export const xminOfRows = (rows: readonly object[]): string[] =>
  rows.map((row) => ('xmin' in row ? String(row.xmin) : 'unknown'));

/**
 * A `writersOf` for a read whose result promises nothing to a customer or to another service, such as a health check
 * or the product catalogue. It never waits for a replica, so it may show data that a failover loses.
 */
export const acknowledgesNothing = (): readonly string[] => [];

/** Marks every statement as `acknowledgesNothing`, for a diagnosis that must also work while the replicas are down. */
export function forDiagnosis(sql: Sql): Sql {
  return { run: (statement, values) => sql.run({ ...statement, writersOf: acknowledgesNothing }, values) };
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
