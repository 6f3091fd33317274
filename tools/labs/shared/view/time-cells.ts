import type { TimeCell } from '#console/page/parts/time-rows.js';

interface CountedRequests {
  /** End of the interval. */
  readonly atMs: number;
  readonly succeeded: number;
  readonly failed: number;
}

/** The counted intervals, relative to a time. The first one is as long as the second. */
export function cellsOf(counts: readonly CountedRequests[], sinceMs: number): TimeCell[] {
  const [first, second] = counts;
  let fromMs = (first?.atMs ?? 0) * 2 - (second?.atMs ?? 0) - sinceMs;
  return counts.map(({ atMs, succeeded, failed }) => {
    const cell = { fromMs, untilMs: atMs - sinceMs, succeeded, failed };
    fromMs = cell.untilMs;
    return cell;
  });
}
