import { timings } from './timings.js';

/**
 * Lease of the primary, as the database failover counts it. Each renewal refers to an earlier reading of the lease, and
 * lasts `leaseMs` from that reading. A renewal that was in flight while the server was paused therefore has no effect.
 * The database failover counts from the arrival of the reading, and other processes from a moment before it (see
 * lease-watch.ts). All use their monotonic clocks.
 *
 * Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency", SOSP 1989.
 */
export class Lease {
  private untilMs = Number.NEGATIVE_INFINITY;

  /**
   * @param nowMs start time of the database failover: an earlier process may have renewed the lease until
   * then
   */
  constructor(nowMs: number) {
    this.overAtMs = nowMs + timings.leaseMs + timings.marginMs;
  }

  /** Time at which the lease has certainly expired for all processes. */
  overAtMs: number;

  /**
   * Records that a renewal will be sent. @param clockReadMs arrival of the response with the server's clock
   */
  renewing(clockReadMs: number): void {
    this.overAtMs = Math.max(this.overAtMs, clockReadMs + timings.leaseMs + timings.marginMs);
  }

  /** Records a confirmed renewal. @param askedAtMs sending time of the request for the server's clock */
  renewed(askedAtMs: number): void {
    this.untilMs = Math.max(this.untilMs, askedAtMs + timings.leaseMs);
  }

  /** Ends the lease because another member becomes the primary. */
  end(): void {
    this.untilMs = Number.NEGATIVE_INFINITY;
  }

  /** Minimal remaining time; 0 if the lease may have expired. */
  leftMs(nowMs: number): number {
    return Math.max(0, this.untilMs - nowMs);
  }

  isOver(nowMs: number): boolean {
    return nowMs >= this.overAtMs;
  }
}
