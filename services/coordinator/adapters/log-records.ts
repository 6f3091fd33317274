import type { Sql } from '#database/postgres/sql.js';
import { PostgresRecords } from '#transactions/retention/postgres-records.js';
import type { WorkingRecords } from '#transactions/retention/working-records.js';

/** A transaction needs its log while it is open or awaits a repair, and for the retention after its last record. */
const unsettled = `
    SELECT gid FROM coordinator.log WHERE gid BETWEEN $1 AND $2 GROUP BY gid
    HAVING (bool_or(kind = 'begin') AND NOT bool_or(kind = 'end'))
      OR (bool_or(kind IN ('diverged', 'undoing')) AND NOT bool_or(kind = 'repaired'))
      OR max(logged_at) > (SELECT ended_before FROM asked)`;

/** Only the end record of a kept outcome has a body. It stays, and so does the abort record that belongs to it. */
const isDeletable = `CASE kind
      WHEN 'end' THEN body IS NULL
      WHEN 'abort' THEN (SELECT body FROM coordinator.log AS ended WHERE ended.gid = log.gid AND ended.kind = 'end') IS NULL
      ELSE true
    END`;

/** The transaction log, as the retention sees it. */
export function logRecords(sql: Sql): WorkingRecords {
  return new PostgresRecords([sql], { schema: 'coordinator', deletable: { log: isDeletable }, unsettled });
}
