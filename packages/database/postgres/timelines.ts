/**
 * The epochs of a server that the shop does not manage. Whichever program promotes a replica, PostgreSQL begins a new
 * timeline. A primary keeps its timeline until it stops, so each connection has to ask only once.
 */
import type pg from 'pg';
import { Problem } from '#contract/errors/problem.js';
import { parseLsn } from './position.js';
import type { EpochStarts } from './server-probe.js';
import { isConnectionFailure, sqlStateOf } from './sql.js';

export interface Timeline {
  /** PostgreSQL's system identifier. It changes with a restore from a dump, and with pg_upgrade. */
  readonly system: string;
  /** The number of the timeline, or 0 for a server that was never promoted. */
  readonly epoch: number;
}

/** The name of a WAL file begins with its timeline. A replica has no current file. */
const timelineText = `
  SELECT (pg_control_system()).system_identifier::text AS system,
         CASE WHEN NOT pg_is_in_recovery() THEN pg_walfile_name(pg_current_wal_flush_lsn()) END AS file`;
const timelineDigits = 8;

/**
 * Undefined if the server denies these functions.
 *
 * @throws Problem `no-primary` for a replica. A demoted primary shows commits that its successor never got.
 */
export async function readTimeline(client: pg.ClientBase): Promise<Timeline | undefined> {
  const result = await client.query<{ system: string; file: string | null }>(timelineText).catch((error) => {
    if (isConnectionFailure(sqlStateOf(error))) throw error;
  });
  const row = result?.rows[0];
  if (row === undefined) return undefined;
  if (row.file === null)
    throw new Problem('no-primary', 'The address of the primary leads to a replica. Nothing was written.');
  const timeline = Number.parseInt(row.file.slice(0, timelineDigits), 16);
  return { system: row.system, epoch: timeline === 1 ? 0 : timeline };
}

/** The epoch of a replica. It cannot report its timeline to an ordinary role, but shows the rows that it has replayed. */
export const replayedEpoch = '(SELECT max(epoch) FROM tristate.epochs)::text';

/** An arbitrary number. All instances must use the same one. */
const advisoryLock = 7_415_001;

/**
 * Records the position at which this epoch began, and returns those of all epochs. A promoted server keeps reporting
 * the end of its replay, which is where the former log was cut off. Sessions from before the first row lose nothing.
 *
 * The commit waits for no replica, since a new primary may have none yet. Rows of later epochs come from a dump.
 */
export async function recordEpoch(client: pg.ClientBase, epoch: number): Promise<EpochStarts> {
  await client.query(`
    BEGIN READ WRITE;
    SET LOCAL synchronous_commit = local;
    SELECT pg_advisory_xact_lock(${advisoryLock});
    CREATE SCHEMA IF NOT EXISTS tristate;
    CREATE TABLE IF NOT EXISTS tristate.epochs (epoch bigint PRIMARY KEY, began_at_lsn pg_lsn NOT NULL);
    DELETE FROM tristate.epochs WHERE epoch > ${epoch};
    INSERT INTO tristate.epochs
    SELECT ${epoch}, coalesce((SELECT pg_last_wal_replay_lsn() FROM tristate.epochs LIMIT 1), pg_current_wal_flush_lsn())
    ON CONFLICT DO NOTHING;
    COMMIT`);
  const { rows } = await client.query<{ epoch: number; lsn: string }>(
    'SELECT epoch, began_at_lsn::text AS lsn FROM tristate.epochs',
  );
  return rows.map((row) => [row.epoch, parseLsn(row.lsn)]);
}

/** The position at which the log of an ended epoch was cut off. Undefined if no later epoch is known. */
export function endOfEpoch(starts: Iterable<EpochStarts[number]>, epoch: number): bigint | undefined {
  let end: bigint | undefined;
  // A later promotion may have cut off more of the log, if its replica lagged in the epochs between.
  for (const [later, beganAt] of starts)
    if (later > epoch && (end === undefined || beganAt < end)) end = beganAt;
  return end;
}
