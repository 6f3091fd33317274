/** The lease as a row on a server. */
export interface LeaseRow {
  readonly epoch: number;
  /** Number of the latest renewal. It only grows on a server. */
  readonly renewal: number;
  /**
   * The renewal that the database failover had seen before it sent the latest one. It promotes no other server until
   * `durationMs` after that moment.
   */
  readonly seenRenewal: number;
  readonly durationMs: number;
}

/** Renewals that are remembered. Only the latest few can still give a lease. */
const maxSightings = 64;

/**
 * Tells a process how long the lease on one server lasts at least, without any wall clock.
 *
 * If a probe sent at time t has shown a renewal before `seenRenewal`, the database failover saw `seenRenewal` later than
 * t. So its promise lasts at least until t + `durationMs`. The first sight of a renewal proves nothing: the row may be
 * old, or the renewal may have been delayed on its way. A process that has just started therefore waits for two renewals.
 */
export class LeaseWatch {
  /** For each renewal, the sending time of the last probe that has shown it; oldest first. */
  private readonly sightings: { readonly renewal: number; sentAtMs: number }[] = [];
  private epoch = 0;
  private untilMs = Number.NEGATIVE_INFINITY;

  /** Records the response to a probe. @param renewal 0 if the server has no lease */
  saw(renewal: number, sentAtMs: number): void {
    const last = this.sightings.at(-1);
    if (last?.renewal === renewal) last.sentAtMs = Math.max(last.sentAtMs, sentAtMs);
    else this.sightings.push({ renewal, sentAtMs });
    if (this.sightings.length > maxSightings) this.sightings.shift();
  }

  /** End of the lease, by the monotonic clock of the probes; -Infinity while nothing is proven. */
  endOf({ epoch, seenRenewal, durationMs }: LeaseRow): number {
    if (epoch !== this.epoch) this.untilMs = Number.NEGATIVE_INFINITY;
    this.epoch = epoch;
    const before = this.sightings.findLast(({ renewal }) => renewal < seenRenewal);
    if (before !== undefined) this.untilMs = Math.max(this.untilMs, before.sentAtMs + durationMs);
    return this.untilMs;
  }
}
