import { termsInEpoch } from '#transactions/participant/terms.js';
import { InjectedFault, type Failpoints } from '#service-kit/faults/failpoints.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Level, Log } from '#transactions/runtime/observers.js';
import { olderThan } from '#database/postgres/older-than.js';
import { acknowledgesNothing, anyRow, type Sql, type Statement } from '#database/postgres/sql.js';

/** Delay after a failed query. After a failover of the database, all transactions wait for this. */
const againMs = 50;

/** Silence of the active coordinator after which another takes over. */
export const leaseMs = 1_200;
/** Interval at which the active coordinator renews its lease, and a standby checks it. */
export const renewMs = 250;

interface LeaseRow {
  /** Null after the term was given up. */
  readonly holder: string | null;
  /** Changes with each renewal. */
  readonly renewal: string;
  /** Whether the database's wall clock shows a recent renewal. */
  readonly looksFresh: boolean;
}

const look: Statement<LeaseRow> = {
  name: 'leadership-look',
  text: `
    SELECT holder, renewed_at::text AS renewal,
      NOT ${olderThan('renewed_at', `$1 * interval '1 millisecond'`)} AS "looksFresh"
    FROM coordinator.leadership`,
  writersOf: acknowledgesNothing,
};

/**
 * FOR UPDATE waits for log writes of the old term, which hold the row FOR KEY SHARE. Later writes find the
 * new term. A renewal of the lease waits for neither. Nothing happens if the lease was renewed after the look.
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
 * then gets a term that the participant accepts. $2 is the first term of the current epoch. `term_offset` shifts the
 * terms of all later epochs too, so that each epoch keeps its own range of terms.
 *
 * This is meant only for a database that has started empty, so the update applies only if the log has no committed
 * transaction. A primary that a failover has replaced also lacks the later terms, but the participants must keep
 * rejecting its coordinator.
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
  text: 'UPDATE coordinator.leadership SET renewed_at = clock_timestamp() WHERE term = $1 RETURNING term',
  hasWritten: anyRow,
};

const giveUp: Statement<never> = {
  name: 'leadership-give-up',
  text: 'UPDATE coordinator.leadership SET holder = NULL WHERE term = $1',
};

/** Callbacks at the start and end of a term. */
export interface Office {
  /** From now on, no earlier term can write to the log. */
  enter(term: number): Promise<void>;
  /** Another coordinator may be active already, so all transactions must be abandoned. */
  leave(): void;
  /** Writes the remaining records before an orderly end of the term. */
  settle(): Promise<void>;
}

interface LeadershipParts {
  readonly sql: Sql;
  readonly processName: string;
  /** The lowest term that is valid now. */
  readonly firstTerm: () => number;
  readonly office: Office;
  readonly failpoints: Failpoints;
  readonly metrics: {
    readonly coordinatorActive: Level;
    readonly coordinatorTerm: Level;
    readonly traffic: { term: number | undefined };
  };
  readonly logger: Log;
  /** Factor for the lease. Default: 1. */
  readonly patience?: number;
  /** Default: the system's. */
  readonly clock?: Clock;
}

const nobody = { gid: '', correlationId: '' };

/**
 * Elects the active coordinator by a lease in the database (Gray and Cheriton, "Leases", SOSP 1989). A standby
 * takes over when it has seen the same renewal for the whole lease, by its own monotonic clock. A lease cannot stop a
 * paused process. So every term has a number that fences it: see transaction-log.ts.
 */
export class Leadership {
  private term: number | undefined;
  private readonly clock: Clock;
  private readonly leaseMs: number;
  /** The latest renewal of another term, and the time at which it expires. */
  private watched: { readonly renewal: string; readonly overAtMs: number } | undefined;
  /**
   * A term above this coordinator's own that a participant has reported. The next takeover attempt passes it to
   * `catchUpWith`, which clears it.
   */
  private reportedTerm: number | undefined;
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

  /** The term of this process; undefined while another one is active. */
  get activeTerm(): number | undefined {
    return this.term;
  }

  /** Resolves after the first attempt, so that a single coordinator is active then. */
  async start(): Promise<void> {
    this.round = this.oneRound();
    await this.round;
    await this.entering;
  }

  /** Call this when another coordinator is or may be active. It does nothing if `term` has ended already. */
  depose(term: number, why: string, laterTerm?: number): void {
    if (this.term !== term) return;
    this.reportedTerm = laterTerm;
    this.parts.logger.warn({ term, why }, 'no longer the active coordinator');
    this.leave();
  }

  /**
   * A failover of the database may have lost recent decisions. So the active coordinator starts again from
   * the log.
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
    await this.parts.office.settle();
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
      // The term continues: while the database is unavailable, no other coordinator can take over.
      this.isFailing = true;
      if (!wasFailing)
        this.parts.logger.warn({ err: error }, 'cannot read the lease of the active coordinator');
    }
    if (this.stopped) return;
    this.cancelRound = this.clock.after(this.pauseMs(), () => {
      this.round = this.oneRound();
    });
  }

  private pauseMs(): number {
    if (this.isFailing) return againMs;
    const leftMs = (this.watched?.overAtMs ?? -Infinity) - this.clock.nowMs();
    return leftMs > 0 ? Math.min(renewMs, Math.ceil(leftMs) + 1) : renewMs;
  }

  private async renew(term: number): Promise<void> {
    const sentAtMs = this.clock.nowMs();
    const rows = await this.parts.sql.run(renew, [term]);
    if (rows.length === 0) this.depose(term, 'another coordinator has started a new term');
    else if (this.term === term) this.showActive(sentAtMs);
  }

  /** A coordinator that cannot renew its lease may have been replaced, so it reports to be active only during it. */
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
   * A lease under this process's own name has no other holder. So it need not be watched after a restart, or after a
   * failover of the database. While it looks fresh, the standby has its turn.
   */
  private isVacant({ holder, renewal, looksFresh }: LeaseRow): boolean {
    if (holder === null || (holder === this.parts.processName && !looksFresh)) return true;
    const nowMs = this.clock.nowMs();
    if (this.watched?.renewal !== renewal) this.watched = { renewal, overAtMs: nowMs + this.leaseMs };
    return nowMs > this.watched.overAtMs;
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
    const { sql, processName, firstTerm, failpoints, office, metrics, logger } = this.parts;
    const [lease] = await sql.run(look, [this.leaseMs]);
    if (lease === undefined || !this.isVacant(lease)) return;
    const sentAtMs = this.clock.nowMs();
    try {
      await failpoints.hit('coordinator.takeover.before-log', nobody);
      const [won] = await sql.run(takeOver, [lease.renewal, processName, firstTerm()]);
      if (won === undefined) return;
      await failpoints.hit('coordinator.takeover.after-log', nobody);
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
    // Not awaited, since the lease must be renewed in the meantime.
    this.entering = this.enter(office, this.term);
  }

  private async enter(office: Office, term: number): Promise<void> {
    try {
      await office.enter(term);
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
    this.parts.office.leave();
  }
}
