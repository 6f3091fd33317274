import { InjectedFault, type Failpoints } from '#service-kit/faults/failpoints.js';
import { systemClock, type Clock } from '#transactions/runtime/clock.js';
import type { Level, Log } from '#transactions/runtime/observers.js';
import type { Sql, Statement } from '#database/postgres/sql.js';

/** Delay after a failed query. After a failover of the database, all transactions wait for this. */
const againMs = 50;

/** Silence of the active coordinator after which another takes over. */
export const leaseMs = 1_200;
/** Interval at which the active coordinator renews its lease, and a standby checks it. */
export const renewMs = 250;

const lapsed = `(holder IS NULL OR renewed_at < clock_timestamp() - $1 * interval '1 millisecond')`;

const look: Statement<{ term: number }> = {
  name: 'leadership-look',
  text: `SELECT term FROM coordinator.leadership WHERE ${lapsed}`,
};

/**
 * FOR UPDATE waits for log writes of the old term, which hold the row FOR KEY SHARE. Later writes find the
 * new term. A renewal of the lease waits for neither.
 */
const takeOver: Statement<{ term: number }> = {
  name: 'leadership-take-over',
  text: `
    WITH vacant AS (SELECT term FROM coordinator.leadership WHERE ${lapsed} FOR UPDATE)
    UPDATE coordinator.leadership AS leadership
    SET term = greatest(vacant.term + 1, $3), holder = $2, renewed_at = clock_timestamp()
    FROM vacant WHERE leadership.term = vacant.term
    RETURNING leadership.term`,
};

const renew: Statement<{ term: number }> = {
  name: 'leadership-renew',
  text: 'UPDATE coordinator.leadership SET renewed_at = clock_timestamp() WHERE term = $1 RETURNING term',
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
 * Elects the active coordinator by a lease in the database (Gray and Cheriton, "Leases", SOSP 1989), measured
 * by the database's clock only. A lease cannot stop a paused process. So every term has a number that fences
 * it: see transaction-log.ts.
 */
export class Leadership {
  private term: number | undefined;
  private readonly clock: Clock;
  private cancelRound = (): void => undefined;
  private stopped = false;
  private isFailing = false;
  private round = Promise.resolve();
  private entering = Promise.resolve();
  private stopping: Promise<void> | undefined;

  constructor(private readonly parts: LeadershipParts) {
    this.clock = parts.clock ?? systemClock;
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
  depose(term: number, why: string): void {
    if (this.term !== term) return;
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
      // The database decides. While it is unavailable, no other coordinator can take over.
      this.isFailing = true;
      if (!wasFailing)
        this.parts.logger.warn({ err: error }, 'cannot read the lease of the active coordinator');
    }
    if (this.stopped) return;
    this.cancelRound = this.clock.after(this.isFailing ? againMs : renewMs, () => {
      this.round = this.oneRound();
    });
  }

  private async renew(term: number): Promise<void> {
    const rows = await this.parts.sql.run(renew, [term]);
    if (rows.length === 0) this.depose(term, 'another coordinator has started a new term');
  }

  private async tryTakeOver(): Promise<void> {
    const { sql, processName, firstTerm, failpoints, office, metrics, logger, patience = 1 } = this.parts;
    const silenceMs = Math.round(leaseMs * patience);
    if ((await sql.run(look, [silenceMs])).length === 0) return;
    try {
      await failpoints.hit('coordinator.takeover.before-log', nobody);
      const [won] = await sql.run(takeOver, [silenceMs, processName, firstTerm()]);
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
    metrics.coordinatorActive.set(1);
    metrics.coordinatorTerm.set(this.term);
    metrics.traffic.term = this.term;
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
    this.parts.metrics.coordinatorActive.set(0);
    this.parts.metrics.traffic.term = undefined;
    this.parts.office.leave();
  }
}
