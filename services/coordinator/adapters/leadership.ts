import { termsInEpoch } from '#transactions/participant/terms.js';
import { InjectedFault, type Failpoints } from '#service-kit/faults/failpoints.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Level, Log } from '#transactions/runtime/observers.js';
import { olderThan } from '#database/postgres/older-than.js';
import { acknowledgesNothing, anyRow, type Sql, type Statement } from '#database/postgres/sql.js';

/**
 * The delay before a failed query of the lease is retried. It is short, because after a database failover no
 * transaction can run until this query has succeeded.
 */
const retryDelayMs = 50;

/** A standby takes over if the active coordinator has not renewed its lease for this long. */
export const leaseMs = 1_200;
/** Interval at which the active coordinator renews its lease, and a standby checks it. */
export const renewMs = 250;
/** After a round that has ended more than `renewMs` late, the node counts as saturated for this long. */
const saturationMs = 15_000;

interface LeaseRow {
  /** The process name of the active coordinator, or null if that coordinator has released the lease. */
  readonly holder: string | null;
  /** The timestamp of the latest renewal. A standby only checks whether this value changes. */
  readonly renewal: string;
  /** True if the lease has not expired according to the database's wall clock. */
  readonly looksFresh: boolean;
}

const readLease: Statement<LeaseRow> = {
  name: 'leadership-look',
  isBackground: true,
  text: `
    SELECT holder, renewed_at::text AS renewal,
      NOT ${olderThan('renewed_at', `$1 * interval '1 millisecond'`)} AS "looksFresh"
    FROM coordinator.leadership`,
  writersOf: acknowledgesNothing,
};

/**
 * Starts a new term, unless the lease was renewed after the caller read it ($1 is the renewal that the caller saw).
 *
 * Every log write locks this row FOR KEY SHARE. So FOR UPDATE waits for the old term's writes in flight, and its later
 * writes see the new term and write nothing. Renewing the lease takes a weaker lock, which does not wait for log
 * writes.
 */
const takeOver: Statement<{ term: number }> = {
  name: 'leadership-take-over',
  text: `
    WITH vacant AS (SELECT term FROM coordinator.leadership WHERE renewed_at = $1::timestamptz FOR UPDATE)
    UPDATE coordinator.leadership AS leadership
    SET term = greatest(vacant.term + 1, term_offset + $3), holder = $2, renewed_at = clock_timestamp()
    FROM vacant WHERE leadership.term = vacant.term
    RETURNING leadership.term`,
};

/**
 * Raises the stored term to $1, a term that a participant knows but this database has never issued. The next takeover
 * then gets a term that the participant accepts. $2 is the first term of the current epoch (the period between two
 * database failovers). `term_offset` shifts the terms of all later epochs too, so that each epoch keeps its own range
 * of terms.
 *
 * This is meant only for a database that has started empty, so the update applies only if the log has no committed
 * transaction. That condition excludes an old primary that a failover has replaced. Such a database also lacks the
 * later terms, but the participants must keep rejecting a coordinator that uses it.
 */
const catchUp: Statement<{ isBehind: boolean }> = {
  name: 'leadership-catch-up',
  text: `
    WITH raised AS (
      UPDATE coordinator.leadership
      SET term = $1, holder = NULL,
        term_offset = greatest(term_offset, ($1::bigint - $2::bigint) / ${termsInEpoch} * ${termsInEpoch})
      WHERE term < $1 AND NOT EXISTS (
        SELECT FROM coordinator.log AS ended WHERE kind = 'end'
          AND NOT EXISTS (SELECT FROM coordinator.log WHERE gid = ended.gid AND kind = 'abort'))
      RETURNING term)
    SELECT term < $1 AND NOT EXISTS (SELECT FROM raised) AS "isBehind" FROM coordinator.leadership`,
};

const renew: Statement<{ term: number }> = {
  name: 'leadership-renew',
  isBackground: true,
  text: 'UPDATE coordinator.leadership SET renewed_at = clock_timestamp() WHERE term = $1 RETURNING term',
  hasWritten: anyRow,
};

const giveUp: Statement<never> = {
  name: 'leadership-give-up',
  text: 'UPDATE coordinator.leadership SET holder = NULL WHERE term = $1',
};

/** Callbacks at the start and end of a term. */
export interface TermCallbacks {
  /** Called after this process has won the term. No coordinator of an earlier term can write to the log any more. */
  enter(term: number): Promise<void>;
  /** Called when the term ends. Another coordinator may be active already, so all transactions must be abandoned. */
  leave(): void;
  /** Called during a graceful shutdown, before the lease is released, to flush the buffered log records. */
  settle(): Promise<void>;
}

interface LeadershipParts {
  readonly sql: Sql;
  readonly processName: string;
  /** Returns the first term of the database's current epoch. Each database failover starts a higher range of terms. */
  readonly firstTerm: () => number;
  readonly callbacks: TermCallbacks;
  readonly failpoints: Failpoints;
  readonly metrics: {
    readonly coordinatorActive: Level;
    readonly coordinatorTerm: Level;
    readonly traffic: { term: number | undefined };
  };
  readonly logger: Log;
  /** Multiplies the duration of the lease, for slow machines. Default: 1. */
  readonly patience?: number;
  /**
   * Multiplies the standby's wait while the node is saturated. The active coordinator is then probably just slow, and a
   * takeover would abort its transactions and add the work of a recovery. Default: 1.
   */
  readonly nodePatience?: number;
  /** Default: the system clock. */
  readonly clock?: Clock;
}

const noTransaction = { gid: '', correlationId: '' };

/**
 * Elects the active coordinator with a lease in the database (Gray and Cheriton, "Leases", SOSP 1989). A standby takes
 * over when it has seen no renewal for the duration of the lease, measured by its own monotonic clock.
 *
 * A lease alone cannot stop a paused process that still believes it is active. So each takeover starts a term with a
 * higher number, and both the log (transaction-log.ts) and the participants reject writes from an earlier term.
 */
export class Leadership {
  private term: number | undefined;
  private readonly clock: Clock;
  private readonly leaseMs: number;
  /**
   * The latest renewal that this standby has seen, and the local time at which the lease expires unless it is renewed.
   */
  private watched: { readonly renewal: string; readonly overAtMs: number } | undefined;
  /**
   * A term above this coordinator's own that a participant has reported. The next takeover attempt passes it to
   * `catchUpWith`, which clears it.
   */
  private reportedTerm: number | undefined;
  private roundDueAtMs = Infinity;
  private saturatedUntilMs = -Infinity;
  private cancelRound = (): void => undefined;
  private cancelExpiry = (): void => undefined;
  private stopped = false;
  private isFailing = false;
  private round = Promise.resolve();
  private entering = Promise.resolve();
  private stopping: Promise<void> | undefined;

  constructor(private readonly parts: LeadershipParts) {
    this.clock = parts.clock ?? systemClock;
    this.leaseMs = Math.round(leaseMs * (parts.patience ?? 1));
  }

  /** The term of this process, or undefined while this process is a standby. */
  get activeTerm(): number | undefined {
    return this.term;
  }

  /**
   * Resolves after the first takeover attempt. So if the lease is free, this coordinator is already active when `start`
   * resolves.
   */
  async start(): Promise<void> {
    this.round = this.oneRound();
    await this.round;
    await this.entering;
  }

  /** Ends `term` because another coordinator is, or may be, active. Does nothing if `term` has already ended. */
  depose(term: number, why: string, laterTerm?: number): void {
    if (this.term !== term) return;
    this.reportedTerm = laterTerm;
    this.parts.logger.warn({ term, why }, 'no longer the active coordinator');
    this.leave();
  }

  /**
   * Ends the current term after a database failover. The failover may have lost recent decisions that are still in
   * memory, so the next term must rebuild its state from the log.
   */
  beginAgain(why: string): void {
    if (this.term !== undefined) this.depose(this.term, why);
  }

  /** Releases the lease, so that a standby can take over at once. */
  stop(): Promise<void> {
    this.stopping ??= this.handOver();
    return this.stopping;
  }

  private async handOver(): Promise<void> {
    this.stopped = true;
    this.cancelRound();
    const { term } = this;
    this.leave();
    await this.round;
    if (term === undefined) return;
    await this.parts.callbacks.settle();
    await this.parts.sql.run(giveUp, [term]);
    this.parts.logger.info({ term }, 'released the lease of the active coordinator');
  }

  private async oneRound(): Promise<void> {
    const wasFailing = this.isFailing;
    try {
      if (this.term === undefined) await this.tryTakeOver();
      else await this.renew(this.term);
      this.isFailing = false;
    } catch (error) {
      // Keep the term, because no other coordinator can take over while the database is unavailable.
      this.isFailing = true;
      if (!wasFailing)
        this.parts.logger.warn({ err: error }, 'cannot read the lease of the active coordinator');
    }
    if (this.stopped) return;
    this.noteLateRound();
    const pauseMs = this.pauseMs();
    this.roundDueAtMs = this.clock.nowMs() + pauseMs;
    this.cancelRound = this.clock.after(pauseMs, () => {
      this.round = this.oneRound();
    });
  }

  private noteLateRound(): void {
    const nowMs = this.clock.nowMs();
    if (nowMs - this.roundDueAtMs > renewMs) this.saturatedUntilMs = nowMs + saturationMs;
  }

  private pauseMs(): number {
    if (this.isFailing) return retryDelayMs;
    const leftMs = (this.watched?.overAtMs ?? -Infinity) - this.clock.nowMs();
    return leftMs > 0 ? Math.min(renewMs, Math.ceil(leftMs) + 1) : renewMs;
  }

  private async renew(term: number): Promise<void> {
    const sentAtMs = this.clock.nowMs();
    const rows = await this.parts.sql.run(renew, [term]);
    if (rows.length === 0) this.depose(term, 'another coordinator has started a new term');
    else if (this.term === term) this.showActive(sentAtMs);
  }

  /**
   * Reports this coordinator as active in the metrics, but only until its lease expires. A coordinator that cannot
   * renew its lease may have been replaced.
   */
  private showActive(renewedAtMs: number): void {
    const leftMs = renewedAtMs + this.leaseMs - this.clock.nowMs();
    this.cancelExpiry();
    this.report(leftMs > 0 ? this.term : undefined);
    this.cancelExpiry = this.clock.after(Math.max(0, leftMs), () => this.report(undefined));
  }

  private report(term: number | undefined): void {
    this.parts.metrics.coordinatorActive.set(term === undefined ? 0 : 1);
    this.parts.metrics.traffic.term = term;
  }

  /**
   * True if this process may take the lease. Normally it must first watch the lease go unrenewed for its whole
   * duration. That wait is skipped if the lease has this process's own name, as after a restart or a database failover,
   * because no other process can be holding it. The wall clock must then show the lease as expired, which gives the
   * standby its chance to take over first.
   */
  private isVacant({ holder, renewal, looksFresh }: LeaseRow): boolean {
    if (holder === null || (holder === this.parts.processName && !looksFresh)) return true;
    const nowMs = this.clock.nowMs();
    if (this.watched?.renewal !== renewal) this.watched = { renewal, overAtMs: nowMs + this.leaseMs };
    this.noteLateRound();
    const extraLeases = nowMs < this.saturatedUntilMs ? (this.parts.nodePatience ?? 1) - 1 : 0;
    return nowMs > this.watched.overAtMs + extraLeases * leaseMs;
  }

  private async catchUpWith(term: number): Promise<void> {
    const { sql, firstTerm, logger } = this.parts;
    const [row] = await sql.run(catchUp, [term, firstTerm()]);
    this.reportedTerm = undefined;
    if (row?.isBehind !== true) return;
    logger.error(
      { term },
      'a participant knows a term that this database has never issued: the database is a replaced primary, or an ' +
        `old backup. To continue from a backup, run UPDATE coordinator.leadership SET term = ${term}`,
    );
  }

  private async tryTakeOver(): Promise<void> {
    if (this.reportedTerm !== undefined) await this.catchUpWith(this.reportedTerm);
    const { sql, processName, firstTerm, failpoints, callbacks, metrics, logger } = this.parts;
    const [lease] = await sql.run(readLease, [this.leaseMs]);
    if (lease === undefined || !this.isVacant(lease)) return;
    const sentAtMs = this.clock.nowMs();
    try {
      await failpoints.hit('coordinator.takeover.before-log', noTransaction);
      const [won] = await sql.run(takeOver, [lease.renewal, processName, firstTerm()]);
      if (won === undefined) return;
      await failpoints.hit('coordinator.takeover.after-log', noTransaction);
      if (this.stopped) {
        await sql.run(giveUp, [won.term]);
        return;
      }
      this.term = won.term;
    } catch (error) {
      if (!(error instanceof InjectedFault)) throw error;
      logger.warn({ err: error }, 'the takeover failed; retrying');
      return;
    }
    metrics.coordinatorTerm.set(this.term);
    this.showActive(sentAtMs);
    logger.info({ term: this.term }, 'now the active coordinator');
    // Do not await the recovery, because the lease must be renewed while the recovery runs.
    this.entering = this.enter(callbacks, this.term);
  }

  private async enter(callbacks: TermCallbacks, term: number): Promise<void> {
    try {
      await callbacks.enter(term);
    } catch (error) {
      this.parts.logger.error({ err: error }, 'cannot recover the open transactions');
      this.depose(term, 'cannot read the transaction log');
    }
  }

  private leave(): void {
    if (this.term === undefined) return;
    this.term = undefined;
    this.cancelExpiry();
    this.report(undefined);
    this.parts.callbacks.leave();
  }
}
