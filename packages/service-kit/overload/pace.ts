export interface PaceOptions {
  readonly perSecond: number;
  /** Requests that may start together after a rest. */
  readonly burst: number;
  readonly maxWaitMs: number;
}

export interface Turn {
  readonly waitMs: number;
  /** True if the request must be rejected after its wait. */
  readonly isRejected: boolean;
}

/** Rejections are spaced too, so that their cost does not grow with the number of clients. */
const rejections = { intervalMs: 4, maxWaitMs: 30_000 };

/**
 * Spaces the starts of requests evenly, in order of arrival (a leaky bucket). A rejected request also waits, since a
 * client that gets its rejection at once asks again at once, and the rejections would take the CPU time.
 */
export class Pace {
  private nextAtMs = -Infinity;
  private rejectedAtMs = -Infinity;

  constructor(private readonly options: PaceOptions) {}

  takeTurn(nowMs: number): Turn {
    const { perSecond, burst, maxWaitMs } = this.options;
    const intervalMs = 1_000 / perSecond;
    const atMs = Math.max(this.nextAtMs, nowMs - (burst - 1) * intervalMs);
    if (atMs - nowMs > maxWaitMs) {
      const spacedAtMs = Math.min(this.rejectedAtMs + rejections.intervalMs, nowMs + rejections.maxWaitMs);
      this.rejectedAtMs = Math.max(nowMs + maxWaitMs, spacedAtMs);
      return { waitMs: this.rejectedAtMs - nowMs, isRejected: true };
    }
    this.nextAtMs = atMs + intervalMs;
    return { waitMs: Math.max(0, atMs - nowMs), isRejected: false };
  }
}
