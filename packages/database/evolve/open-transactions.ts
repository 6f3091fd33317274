/** Finds the transactions that block a copy or a lock, and the statements with which a user can end them. */
import { hasSqlState, sqlState } from '../postgres/sql-state.js';
import type { Connections } from './connections.js';

export interface OpenTransaction {
  /** An id that stays the same for as long as the transaction is open. */
  readonly id: string;
  /** True if the transaction has written. Creating a replication slot waits for all such transactions on the server. */
  readonly hasWritten: boolean;
  /** True if a session of `evolve` or of its replication is waiting for this transaction right now. */
  readonly isBlocking: boolean;
  readonly description: string;
  readonly database: string;
  readonly isPrepared: boolean;
  /** True for a prepared transaction whose name has the form that the shop gives to the branches of its orders. */
  readonly isBranch: boolean;
  /** The statement that rolls this transaction back. It must be run in `database`. */
  readonly rollbackSql: string;
}

/**
 * Lists the sessions and prepared transactions that have written or are blocking. `pg_blocking_pids` reports a prepared
 * transaction as pid 0. Without superuser rights, the details of other roles' sessions are hidden.
 */
const openSql = `
  WITH blocking AS (
    SELECT unnest(pg_blocking_pids(pid)) AS pid FROM pg_stat_activity
    WHERE wait_event_type = 'Lock'
      AND (application_name = current_setting('application_name') OR backend_type = 'walsender')
  )
  SELECT concat(pid, ' ', xact_start, ' ', backend_xid) AS id, backend_xid IS NOT NULL AS "hasWritten",
    pid IN (TABLE blocking) AS "isBlocking",
    format('the session %s (%s) in the database %s; end it with SELECT pg_terminate_backend(%1$s)',
      pid, concat_ws(', ', nullif(application_name, ''), 'user ' || usename, state), datname) AS description,
    datname AS database, false AS "isPrepared", false AS "isBranch",
    format('SELECT pg_terminate_backend(%s)', pid) AS "rollbackSql"
  FROM pg_stat_activity
  WHERE (backend_xid IS NOT NULL OR pid IN (TABLE blocking)) AND usename IS NOT NULL
    AND application_name <> current_setting('application_name') AND backend_type IS DISTINCT FROM 'walsender'
  UNION ALL SELECT gid, true, 0 IN (TABLE blocking),
    format('the prepared transaction %L in the database %s; end it there with ROLLBACK PREPARED %1$L or COMMIT PREPARED %1$L', gid, database),
    database, true, gid ~ '^(set:|[0-9a-f-]{36}/)', format('ROLLBACK PREPARED %L', gid)
  FROM pg_prepared_xacts`;

/** Returns the open transactions of the whole server on which `database` is. */
export function findOpenTransactions(connections: Connections, database: string): Promise<OpenTransaction[]> {
  return connections.query<OpenTransaction>(database, openSql);
}

/**
 * True if a statement has failed with a lock timeout or a deadlock. Deadlocks are expected, because the shop's
 * processes may lock the tables in a different order than `evolve`.
 */
export function isBlocked(error: unknown): boolean {
  return hasSqlState(error, sqlState.lockNotAvailable) || hasSqlState(error, sqlState.deadlockDetected);
}
