import pg from 'pg';
import { timings } from '#protocols/failover/timings.js';
import type { LeaseContent, LeaseHolder, LeaseReading } from '../domain/lease-keeper.js';
import type { MemberLink } from './member-link.js';

/** Timeout of a renewal, which allows several attempts within a lease. */
const timeoutMs = 800;
const undefinedColumn = '42703';

/** True if a synchronous replica has the log up to `pending_lsn`. */
const hasPending = `EXISTS (
  SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum') AND flush_lsn >= held.pending_lsn)`;

/**
 * Processes count the renewals: see lease-watch.ts. Only the lesson on wall clocks uses `expires_at`.
 *
 * `confirmed_xid` tells all processes which rows no failover can lose, so that these rows stay readable while the replicas
 * are down (see durability.ts). All transactions below `pending_xid` had ended when the log ended at `pending_lsn`, so
 * they are confirmed when a synchronous replica has reached that position. Under `none` every commit counts as
 * confirmed, because a promotion waits for a replica that has it once a synchronous mode is turned on.
 */
const renewal = `
  INSERT INTO lease AS held (epoch, primary_name, expires_at, renewed_at, synchronous, synchronous_replicas,
    renewal, seen_renewal, duration_ms, pending_xid, pending_lsn)
  VALUES ($1, $2, $3::timestamptz + $6::float8 * interval '1 millisecond', clock_timestamp(), $4, $5, 1, $7, $6,
    pg_snapshot_xmin(pg_current_snapshot())::xid, pg_current_wal_insert_lsn())
  ON CONFLICT (one) DO UPDATE
  SET epoch = excluded.epoch, primary_name = excluded.primary_name, expires_at = excluded.expires_at,
    renewed_at = excluded.renewed_at, synchronous = excluded.synchronous,
    synchronous_replicas = excluded.synchronous_replicas,
    renewal = held.renewal + 1, seen_renewal = excluded.seen_renewal, duration_ms = excluded.duration_ms,
    (confirmed_xid, pending_xid, pending_lsn) = (
      SELECT
        CASE WHEN excluded.synchronous = 'none' THEN excluded.pending_xid
          WHEN is_reached THEN held.pending_xid ELSE held.confirmed_xid END,
        CASE WHEN is_renewed THEN excluded.pending_xid ELSE held.pending_xid END,
        CASE WHEN is_renewed THEN excluded.pending_lsn ELSE held.pending_lsn END
      FROM (SELECT ${hasPending} AS is_reached) AS reached,
        LATERAL (SELECT is_reached OR excluded.synchronous = 'none' OR held.pending_lsn IS NULL AS is_renewed) AS renewed
    )
  WHERE held.epoch <= excluded.epoch
  RETURNING clock_timestamp()::text AS clock, renewal::float8`;

/** Also names the latest column, so that it fails on a table that lacks one. */
const reading = `
  SELECT clock_timestamp()::text AS clock, coalesce(max(renewal), 0)::float8 AS renewal, count(confirmed_xid) FROM lease`;

/** Migrates the table, which is created without these columns. */
const addColumns = `
  ALTER TABLE lease ADD IF NOT EXISTS renewal bigint NOT NULL DEFAULT 0, ADD IF NOT EXISTS seen_renewal bigint,
    ADD IF NOT EXISTS duration_ms float8, ADD IF NOT EXISTS pending_xid xid, ADD IF NOT EXISTS pending_lsn pg_lsn,
    ADD IF NOT EXISTS confirmed_xid xid`;

/** The lease on one member: a row in its table. */
export class MemberLease implements LeaseHolder {
  constructor(
    private readonly link: MemberLink,
    private readonly nowMs: () => number,
    private readonly patience: number,
    /** Unsafe, for experiments: processes then trust the primary's wall clock. */
    private readonly endsByWallClock = false,
  ) {}

  get name(): string {
    return this.link.name;
  }

  async read(): Promise<LeaseReading> {
    try {
      return await this.ask(reading, []);
    } catch (error) {
      if (!(error instanceof pg.DatabaseError && error.code === undefinedColumn)) throw error;
      await this.link.ask(addColumns, [], timeoutMs * this.patience);
      return this.ask(reading, []);
    }
  }

  renew(
    seen: LeaseReading,
    { epoch, synchronous, synchronousReplicas }: LeaseContent,
  ): Promise<LeaseReading> {
    const leaseMs = timings.leaseMs * this.patience;
    const seenRenewal = this.endsByWallClock ? null : seen.renewal;
    const values = [epoch, this.name, seen.clock, synchronous, synchronousReplicas, leaseMs, seenRenewal];
    return this.ask(renewal, values, 'renew');
  }

  private async ask(text: string, values: readonly unknown[], name?: string): Promise<LeaseReading> {
    const askedAtMs = this.nowMs();
    const limitMs = timeoutMs * this.patience;
    const [row] = await this.link.ask<Pick<LeaseReading, 'clock' | 'renewal'>>(text, values, limitMs, name);
    if (row === undefined) throw new Error(`${this.name} has a lease of a later epoch`);
    return { clock: row.clock, renewal: row.renewal, askedAtMs, readAtMs: this.nowMs() };
  }
}
