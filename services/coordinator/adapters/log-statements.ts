import { anyRow, type Statement } from '#database/postgres/sql.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import type { LoggedBranch } from '#transactions/branches/formats.js';
import { allGids } from '#transactions/retention/gid-range.js';
import type { Transaction } from '#transactions/runtime/transaction-runtime.js';

export interface LogRow {
  gid: string;
  kind: LogRecord['kind'] | RepairKind;
  body: {
    protocol?: Transaction['protocol'];
    branches?: readonly LoggedBranch[];
    correlationId?: string;
    code?: string;
    diverged?: readonly number[];
    repair?: string;
    /** Set in an end record if the outcome must be kept after the retention period. */
    isKept?: true;
  } | null;
}

interface HistoryRow extends LogRow {
  term: number;
  logged_at: Date;
}

export type RepairKind = 'undoing' | 'repaired';

/** Returns an SQL condition that is true if a transaction has ended everywhere, and its records were deleted. */
const isRetired = (gid: string): string => `(
      ${gid} < (SELECT horizon FROM coordinator.retention)
      AND (SELECT true FROM coordinator.retained WHERE retained.gid = ${gid}) IS NULL)`;

/**
 * Appends a batch of records. If the term has ended, it writes nothing and returns no row, so a replaced coordinator
 * cannot decide anything. Records of retired transactions are skipped, because a late inquiry would otherwise log a
 * presumed abort for a transaction that may have committed.
 */
export const write: Statement<{ term: number }> = {
  name: 'log-write',
  text: `
    WITH own AS MATERIALIZED (SELECT term FROM coordinator.leadership WHERE term = $4 FOR KEY SHARE),
    written AS (
      INSERT INTO coordinator.log (gid, kind, body, term)
      SELECT gid, kind, body::jsonb, own.term
      FROM own, unnest($1::uuid[], $2::text[], $3::text[]) AS record (gid, kind, body)
      WHERE NOT ${isRetired('record.gid')}
      ON CONFLICT DO NOTHING
    )
    SELECT term FROM own`,
  hasWritten: anyRow,
};

/**
 * A scalar subquery always looks up one key. PostgreSQL would turn NOT EXISTS into a join, and the join that it plans
 * for a small log compares each begin record with every end record. That plan stays while the log grows.
 */
const hasNoEnd = `(SELECT true FROM coordinator.log AS ended WHERE ended.gid = begun.gid AND ended.kind = 'end') IS NULL`;

export const readOpen: Statement<LogRow> = {
  name: 'log-open',
  text: `
    SELECT gid::text, kind, body FROM coordinator.log
    WHERE gid = ANY (ARRAY(
      SELECT gid FROM coordinator.log AS begun
      WHERE kind = 'begin' AND seq >= (SELECT open_from FROM coordinator.leadership) AND ${hasNoEnd}
    ))
    ORDER BY gid, kind <> 'begin'`,
};

/**
 * Advances `open_from`, the sequence number at which a takeover starts reading, to the oldest open transaction. This is
 * safe because the log has a single writer, so no record with a lower number can appear later.
 */
export const moveMark: Statement<never> = {
  name: 'log-mark',
  text: `
    UPDATE coordinator.leadership SET open_from = coalesce(
      (SELECT min(seq) FROM coordinator.log AS begun WHERE kind = 'begin' AND seq >= open_from AND ${hasNoEnd}),
      (SELECT max(seq) + 1 FROM coordinator.log WHERE kind = 'begin'),
      open_from)
    WHERE term = $1`,
};

/** Reads the records and the horizon in one snapshot, so that a deleted transaction never looks like a new one. */
export const readOne: Statement<LogRow | { kind: 'retired' }> = {
  name: 'log-transaction',
  text: `
    SELECT gid::text, kind, body FROM (
      SELECT gid, kind, body FROM coordinator.log WHERE gid = $1
      UNION ALL SELECT $1, 'retired', NULL WHERE ${isRetired('$1')}
    ) AS record ORDER BY kind <> 'begin'`,
};

/**
 * Reads the highest gid that was ever logged. The retention job may have deleted its records, so the result is at least
 * the retention horizon, which is an upper bound for the gids of all deleted records.
 */
export const readMaxGid: Statement<{ gid: string | null }> = {
  name: 'log-max-gid',
  text: `
    SELECT greatest((SELECT gid FROM coordinator.log ORDER BY gid DESC LIMIT 1), nullif(horizon, '${allGids.first}')) AS gid
    FROM coordinator.retention`,
};

/** Reads a transaction's records by time. Records of one batch share a timestamp, and are sorted in protocol order. */
export const readHistory: Statement<HistoryRow> = {
  name: 'log-history',
  text: `
    SELECT gid::text, kind, body, term, logged_at FROM coordinator.log WHERE gid = $1
    ORDER BY logged_at, array_position(
      ARRAY['begin', 'pre-commit', 'commit', 'abort', 'diverged', 'end', 'undoing', 'repaired'], kind)`,
};
