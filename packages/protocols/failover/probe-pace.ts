import { timings } from './timings.js';

export const probeTimings = {
  /** Interval of the probes of the primary while the process works. */
  busyMs: 250,
  /** Interval while the process rests. A probe proves the lease from the probe before, so two intervals must fit into a lease. */
  restingMs: 1_000,
  /** Time without work after which the process rests. */
  restAfterMs: 2_000,
} as const;

const { busyMs, restingMs, restAfterMs } = probeTimings;

/** The part of the lease that a resting process cannot prove, because its earlier probe is older than a busy process's. */
export const graceMs = restingMs - busyMs;
/** The lease that one probe proves to a busy process. No grace period ends later, so that no failover is noticed later. */
const busyLeaseMs = timings.leaseMs - 2 * busyMs;
/** A statement that is sent this shortly before a grace period might lose its response, so it waits too. */
const responseMs = 100;

/**
 * Decides how often a process probes the primary.
 *
 * Safety does not depend on this class. `LeaseWatch` counts a lease from a probe that was really sent, so rare probes
 * only make the proven lease shorter. But a shorter lease must not turn a short stall into an outage. So the lease of a
 * resting process is followed by a grace period. In that period the process sends no statement and accepts no response,
 * as after any expiry, but new statements wait for the next proof instead of being refused.
 */
export class ProbePace {
  /** End of the grace period, by the monotonic clock. */
  graceUntilMs = Number.NEGATIVE_INFINITY;
  private busyUntilMs = Number.NEGATIVE_INFINITY;
  /** True if the process has rested since its latest proof. The next proof then counts from an old probe too. */
  private hasRested = false;

  isResting(nowMs: number): boolean {
    return nowMs >= this.busyUntilMs;
  }

  /** Work has arrived, or the lease is in doubt. */
  wake(nowMs: number): void {
    this.hasRested ||= this.isResting(nowMs);
    this.busyUntilMs = nowMs + restAfterMs;
  }

  /**
   * Records the end of the lease that a probe has just proven.
   *
   * @returns false if the lease is too short for a rest, for example because renewals are missing
   */
  proven(untilMs: number, nowMs: number): boolean {
    if (this.hasRested || this.isResting(nowMs))
      this.graceUntilMs = Math.min(untilMs + graceMs, nowMs + busyLeaseMs);
    this.hasRested = false;
    return untilMs - nowMs >= restingMs + busyMs;
  }

  /** Whether a statement must wait for a longer lease than the lease that ends at `untilMs`. */
  needsProof(untilMs: number, nowMs: number): boolean {
    return nowMs > (this.graceUntilMs > untilMs ? untilMs - responseMs : untilMs);
  }

  /** The process has left the primary, so there is no lease to wait for. */
  endGrace(): void {
    this.graceUntilMs = Number.NEGATIVE_INFINITY;
  }
}
