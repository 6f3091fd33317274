export const leadershipTimings = {
  /** Time for which the store, or a promise, excludes all other instances. */
  leaseMs: 1_000,
  renewMs: 250,
} as const;

/**
 * Right of one instance of the database failover to act. It has a lease in the store. Without the store no replica can
 * be promoted, and none has to be: the active instance may go on with the same primary as long as every other instance
 * promises, again and again, not to take leadership. Patroni has its failsafe mode for the same reason.
 *
 * The primary's lease needs no further rule. Each renewal ends at an absolute time, which follows a response of the
 * primary, and the response arrived while this instance was active. A successor waits for the primary's longest lease
 * after its own start.
 */
export class Leadership {
  private activeUntilMs = Number.NEGATIVE_INFINITY;
  private promisedUntilMs: number;

  /** @param nowMs start of the process. It has forgotten its promises, so they are repeated. */
  constructor(nowMs: number) {
    this.promisedUntilMs = nowMs + leadershipTimings.leaseMs;
  }

  isActive(nowMs: number): boolean {
    // A request for leadership may succeed after this instance has promised not to take it.
    return nowMs < this.activeUntilMs && nowMs >= this.promisedUntilMs;
  }

  mayTake(nowMs: number): boolean {
    return nowMs >= this.promisedUntilMs;
  }

  /**
   * The store has confirmed the lease, or all others have promised.
   *
   * @param askedAtMs sending time of the request
   * @param durationMs duration of the store's lease. A promise always has the default duration, because the promising
   * instance may have other settings.
   */
  confirmed(askedAtMs: number, durationMs: number = leadershipTimings.leaseMs): void {
    this.activeUntilMs = Math.max(this.activeUntilMs, askedAtMs + durationMs);
  }

  lost(): void {
    this.activeUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** Promises not to act for one lease. Returns false if this instance is active itself. */
  promise(nowMs: number): boolean {
    if (this.isActive(nowMs)) return false;
    this.promisedUntilMs = Math.max(this.promisedUntilMs, nowMs + leadershipTimings.leaseMs);
    return true;
  }
}
