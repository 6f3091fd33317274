import type { Sql } from '#database/postgres/sql.js';
import { PostgresRecords } from '#transactions/retention/postgres-records.js';
import type { WorkingRecords } from '#transactions/retention/working-records.js';

/**
 * Selects the transactions whose log records must be kept: transactions that are open, that have diverged and are not
 * repaired yet, or whose last record is younger than the retention period.
 */
const unsettled = `
    SELECT gid FROM coordinator.log WHERE gid BETWEEN $1 AND $2 GROUP BY gid
    HAVING (bool_or(kind = 'begin') AND NOT bool_or(kind = 'end'))
      OR (bool_or(kind IN ('diverged', 'undoing')) AND NOT bool_or(kind = 'repaired'))
      OR max(logged_at) > (SELECT ended_before FROM asked)`;

/**
 * True for a log record that may be deleted. An end record with a body marks an outcome that must be kept forever,
 * because the initiator may still ask for it. That end record is kept, together with the transaction's abort record.
 */
const isDeletable = `CASE kind
      WHEN 'end' THEN body IS NULL
      WHEN 'abort' THEN (SELECT body FROM coordinator.log AS ended WHERE ended.gid = log.gid AND ended.kind = 'end') IS NULL
      ELSE true
    END`;

/** Returns the adapter through which the retention job finds and deletes old records of the transaction log. */
export function logRecords(sql: Sql): WorkingRecords {
  return new PostgresRecords([sql], { schema: 'coordinator', deletable: { log: isDeletable }, unsettled });
}
