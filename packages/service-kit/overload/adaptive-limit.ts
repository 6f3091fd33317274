interface AdaptiveLimitOptions {
  readonly max: number;
  /** Returns the acceptable average duration of the work, given the measured average. */
  readonly targetMs: (meanMs: number) => number;
}

/** Share of its maximum below which a limit never falls. */
const minShare = 1 / 4;
/** The mean of fewer samples is not significant. */
const minSamples = 8;
/** Late work for a shorter time is a burst, whose queue drains without a lower limit. */
const windowMs = 500;
/** Factors by which a limit grows in each window without late work, and with work that is far from late. */
const growth = 1.2;
const maxGrowth = 2;
/** Bounds of the factor by which a limit shrinks in one step. */
const maxShrinkFactor = 0.9;
const minShrinkFactor = 0.25;

/**
 * Limits concurrent work so that its average duration stays below a target. A fixed limit fits only one
 * speed: 128 orders in flight take 0.25 s at 500 orders a second, and 3 s at 40.
 *
 * After half a second of late work, the limit shrinks in proportion to the delay, by Little's law. It grows
 * again while work is in time, more slowly than it shrinks. This makes it converge (Chiu and Jain, "Analysis
 * of the Increase and Decrease Algorithms for Congestion Avoidance in Computer Networks", Computer Networks
 * and ISDN Systems 17(1), 1989). It also grows while few requests are in flight: a low limit would reject the
 * next burst without need.
 *
 * Pure: callers pass the time.
 */
export class AdaptiveLimit {
  private current: number;
  private changedAtMs = Number.NEGATIVE_INFINITY;
  private windowBeganAtMs: number | undefined;
  private lastEndedAtMs = Number.NEGATIVE_INFINITY;
  private samples = 0;
  private sumMs = 0;
  private maxInFlight = 0;

  constructor(private readonly options: AdaptiveLimitOptions) {
    this.current = options.max;
  }

  get limit(): number {
    return Math.floor(this.current);
  }

  /** Records ended work, and the work in flight at its end. Times are in milliseconds. */
  recordWork(beganAtMs: number, endedAtMs: number, inFlight: number): void {
    // Work that began before the last change was measured under the old limit.
    if (beganAtMs < this.changedAtMs) return;
    this.windowBeganAtMs ??= endedAtMs;
    this.lastEndedAtMs = endedAtMs;
    this.samples += 1;
    this.sumMs += endedAtMs - beganAtMs;
    this.maxInFlight = Math.max(this.maxInFlight, inFlight);
    if (this.samples < minSamples || endedAtMs - this.windowBeganAtMs < windowMs) return;
    const { max, targetMs } = this.options;
    const min = Math.max(1, Math.round(max * minShare));
    const meanMs = this.sumMs / this.samples;
    const inTime = targetMs(meanMs) / meanMs;
    if (inTime < 1) {
      const shrinkage = Math.max(minShrinkFactor, Math.min(maxShrinkFactor, inTime));
      this.endWindow(Math.max(min, Math.min(this.current, this.maxInFlight) * shrinkage), endedAtMs);
    } else {
      const factor = Math.min(maxGrowth, Math.max(growth, Math.sqrt(inTime)));
      this.endWindow(Math.min(max, this.current * factor), endedAtMs);
    }
  }

  /** Call this while no work is in flight. Without it, a limit that has shrunk would stay low until work arrives. */
  recordRest(nowMs: number): void {
    const { max } = this.options;
    const restedMs = nowMs - Math.max(this.lastEndedAtMs, this.changedAtMs);
    if (this.current < max && restedMs >= windowMs)
      this.endWindow(Math.min(max, this.current * growth), nowMs);
  }

  private endWindow(limit: number, nowMs: number): void {
    if (limit !== this.current) this.changedAtMs = nowMs;
    this.current = limit;
    this.windowBeganAtMs = nowMs;
    this.samples = 0;
    this.sumMs = 0;
    this.maxInFlight = 0;
  }
}
