import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { Sales } from '#contract/console/live.js';

/** The sales chart has one bar per second, and shows at most this many bars. */
const maxSeconds = 90;

/**
 * Returns the sales counters at `atSeconds` after the start of a recorded migration to the next stage. The recording
 * has request counts for every second, but the number of confirmed orders only before and after the migration. That
 * number is therefore interpolated, in proportion to the successful requests so far.
 *
 * @param seconds the time between the snapshots `before` and `after`
 */
export function replaySales(before: Sales, after: Sales, seconds: number, atSeconds: number): Sales {
  if (atSeconds >= seconds) return after;
  const all = after.seconds.slice(-seconds);
  const played = all.slice(0, atSeconds);
  const total = (some: Sales['seconds'], ...outcomes: Outcome[]): number =>
    some.flatMap((second) => outcomes.map((outcome) => second[outcome])).reduce((sum, one) => sum + one, 0);
  const share = total(played, 'success') / Math.max(1, total(all, 'success'));
  const confirmedOrders =
    after.confirmedOrders - Math.round((1 - share) * (after.confirmedOrders - before.confirmedOrders));
  const failedRequests = after.failedRequests - total(all.slice(atSeconds), 'failure', 'timeout');
  const bars = [...before.seconds, ...played].slice(-maxSeconds);
  return { ...before, confirmedOrders, failedRequests, seconds: bars };
}
