/** Names the transactions for which a copy or a lock has to wait, each with the statement that ends it. */
import { hasSqlState, sqlState } from '../postgres/sql-state.js';
import type { Connections } from './connections.js';

export interface OpenTransaction {
  /** The same for as long as the transaction lasts. */
  readonly id: string;
  /** A new replication slot waits for every such transaction of its server, in whichever database. */
  readonly hasWritten: boolean;
  /** Whether a session of `evolve` or of its replication waits for it now. */
  readonly isBlocking: boolean;
  readonly description: string;
  readonly database: string;
  readonly isPrepared: boolean;
  /** True for a prepared transaction whose name has the form that the shop gives to the branches of its orders. */
  readonly isBranch: boolean;
  /** The statement that rolls this transaction back. It must be run in `database`. */
  readonly rollbackSql: string;
}

/** `pg_blocking_pids` gives 0 for a prepared transaction. A role sees no details of the sessions of other roles. */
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

/** @param database any database of the server */
export function findOpenTransactions(connections: Connections, database: string): Promise<OpenTransaction[]> {
  return connections.query<OpenTransaction>(database, openSql);
}

/** Whether a statement has given up its wait for a lock. The processes of the shop lock their tables in any order. */
export function isBlocked(error: unknown): boolean {
  return hasSqlState(error, sqlState.lockNotAvailable) || hasSqlState(error, sqlState.deadlockDetected);
}
