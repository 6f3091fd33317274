import { maxWriteGap } from '#hosts/observe/write-gap.js';
import type { TimeWindow } from './figure.js';
import type { Observation, Request } from './observation.js';

/** The requests that a figure selects, and the span in which they were due. */
type Span = Observation & { readonly requests: readonly Request[]; readonly window: TimeWindow };

/** Returns the times at which no request was sent, because the user's command killed the load tester. */
const gapsOf = ({ marks = [] }: Observation): TimeWindow[] => marks.filter(({ verb }) => verb === 'no-load');

export const hasGaps = (seen: Observation): boolean => gapsOf(seen).length > 0;

const successTimes = ({ requests, window }: Span): number[] =>
  requests
    .flatMap(({ outcome, doneMs }) => (outcome === 'success' ? Math.min(doneMs, window.toMs) : []))
    .sort((one, other) => one - other);

/** Returns the longest time without a successful response. */
export function outageMs(seen: Span): number | undefined {
  if (seen.requests.length === 0) return undefined;
  const { fromMs, toMs } = seen.window;
  const gaps = gapsOf(seen);
  // A time without load is no outage, so the clock stands still during each gap.
  const withoutGaps = (atMs: number): number =>
    gaps.reduce((ms, gap) => ms - Math.max(0, Math.min(atMs, gap.toMs) - gap.fromMs), atMs);
  return maxWriteGap([...successTimes(seen), toMs].map(withoutGaps), withoutGaps(fromMs)).gapMs;
}

/** True if the load beside the user's command has a gap, or ended during the longest outage. */
export function isOutageCutOff(seen: Span): boolean {
  const { requests, window, load, marks = [] } = seen;
  if (hasGaps(seen)) return true;
  if (!marks.some(({ verb }) => verb === 'command') || window.toMs < load.plan.durationMs) return false;
  const lastOutageMs = window.toMs - (successTimes(seen).at(-1) ?? window.fromMs);
  return requests.at(-1)?.outcome !== 'success' && lastOutageMs === outageMs(seen);
}
