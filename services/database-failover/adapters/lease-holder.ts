import pg from 'pg';
import { timings } from '#protocols/failover/cluster.js';
import type { LeaseContent, LeaseHolder, LeaseReading } from '../domain/lease-keeper.js';
import type { MemberLink } from './member-link.js';

/** Timeout of a renewal, which allows several attempts within a lease. */
const timeoutMs = 800;
const undefinedColumn = '42703';

/** Processes of earlier releases read `expires_at`. The others count the renewals: see lease-watch.ts. */
const renewal = `
  INSERT INTO lease AS held (epoch, primary_name, expires_at, renewed_at, synchronous, synchronous_replicas,
    renewal, seen_renewal, duration_ms)
  VALUES ($1, $2, $3::timestamptz + $6::float8 * interval '1 millisecond', clock_timestamp(), $4, $5, 1, $7, $6)
  ON CONFLICT (one) DO UPDATE
  SET epoch = excluded.epoch, primary_name = excluded.primary_name, expires_at = excluded.expires_at,
    renewed_at = excluded.renewed_at, synchronous = excluded.synchronous,
    synchronous_replicas = excluded.synchronous_replicas,
    renewal = held.renewal + 1, seen_renewal = excluded.seen_renewal, duration_ms = excluded.duration_ms
  WHERE held.epoch <= excluded.epoch
  RETURNING clock_timestamp()::text AS clock, renewal::float8`;

const reading =
  'SELECT clock_timestamp()::text AS clock, coalesce(max(renewal), 0)::float8 AS renewal FROM lease';

/** The table is created without these columns, as in earlier releases. */
const addCounter = `
  ALTER TABLE lease ADD IF NOT EXISTS renewal bigint NOT NULL DEFAULT 0, ADD IF NOT EXISTS seen_renewal bigint,
    ADD IF NOT EXISTS duration_ms float8`;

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
      await this.link.ask(addCounter, [], timeoutMs * this.patience);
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
    return { ...row, askedAtMs, readAtMs: this.nowMs() };
  }
}
