/** Difference between two clocks that is no jump yet. It is small against the timeouts of 3PC. */
const toleranceMs = 500;

/** A reading of another clock, which was taken between two times of the monotonic clock. */
export interface ClockReading {
  readonly clockMs: number;
  readonly sentAtMs: number;
  readonly receivedAtMs: number;
}

/** Whether a clock has jumped between two readings. A slow response is no jump. */
export function hasJumped(earlier: ClockReading, later: ClockReading): boolean {
  const shownMs = later.clockMs - earlier.clockMs;
  const minMs = later.sentAtMs - earlier.receivedAtMs;
  const maxMs = later.receivedAtMs - earlier.sentAtMs;
  return shownMs < minMs - toleranceMs || shownMs > maxMs + toleranceMs;
}
