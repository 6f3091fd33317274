import type { RateSegment } from './rate-shape.js';

interface Stretch {
  readonly startMs: number;
  /** Requests before the start of the segment; not a whole number. */
  readonly before: number;
  readonly within: number;
  readonly fromPerMs: number;
  readonly slopePerMs2: number;
}

/** Rounding errors of the sum must not add a request. */
const roundingSlack = 1e-6;

/**
 * Scheduled time of each request, as a function of its number. The schedule is therefore independent of
 * responses, and of the number of processes. Request k is due when the integral of the rate reaches k.
 */
export class ArrivalSchedule {
  readonly total: number;
  private readonly stretches: readonly Stretch[];
  private at = 0;

  constructor(segments: readonly RateSegment[]) {
    let startMs = 0;
    let before = 0;
    const stretches: Stretch[] = [];
    for (const { lengthMs, from, to } of segments) {
      const within = (((from + to) / 2) * lengthMs) / 1000;
      const slopePerMs2 = lengthMs === 0 ? 0 : (to - from) / 1000 / lengthMs;
      stretches.push({ startMs, before, within, fromPerMs: from / 1000, slopePerMs2 });
      startMs += lengthMs;
      before += within;
    }
    this.stretches = stretches;
    this.total = Math.ceil(before - roundingSlack);
  }

  /** Time of a number below `total`; fastest for increasing numbers. */
  dueMs(number: number): number {
    if ((this.stretches[this.at]?.before ?? 0) > number) this.at = 0;
    for (;;) {
      const stretch = this.stretches[this.at];
      if (stretch === undefined) return Infinity;
      const left = number - stretch.before;
      if (left < stretch.within || this.at === this.stretches.length - 1)
        return stretch.startMs + timeOf(left, stretch);
      this.at += 1;
    }
  }
}

/** Solves from·t + slope·t²/2 = count. This form of the solution stays accurate for a small slope. */
function timeOf(count: number, { fromPerMs, slopePerMs2 }: Stretch): number {
  if (count <= 0) return 0;
  const root = Math.sqrt(Math.max(0, fromPerMs * fromPerMs + 2 * slopePerMs2 * count));
  return (2 * count) / (fromPerMs + root);
}
