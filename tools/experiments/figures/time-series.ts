import type { TimeSeries, StepMark, TrialReport } from '#contract/console/experiment.js';
import { describeFailure } from '#load/request-outcome.js';
import { hedgeReason } from '#load/retry-policy.js';
import { isConfirmed, isLost } from './order-damage.js';
import { isExpected, latencyMs } from './latency.js';
import type { Observation, Request } from './observation.js';
import { groupByPrimary } from './two-primaries.js';

const binSizesMs = [250, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000];
const maxBins = 60;

/** The requests over time, for the plots. */
export function timeSeriesOf(seen: Observation, marks: readonly StepMark[]): TimeSeries {
  const { requests, plan } = seen.load;
  const { durationMs } = plan;
  const binMs = binSizesMs.find((size) => durationMs / size <= maxBins) ?? durationMs;
  const bins = Array.from({ length: Math.ceil(durationMs / binMs) }, (): Request[] => []);
  for (const request of requests) bins[Math.floor(request.dueMs / binMs)]?.push(request);
  const count = (isCounted: (request: Request) => boolean): number[] =>
    bins.map((bin) => bin.filter(isCounted).length);
  const countTimes = (times: readonly number[]): number[] => {
    const counts = bins.map(() => 0);
    for (const bin of times.map((atMs) => Math.floor(atMs / binMs)))
      if (bin < counts.length) counts[bin] = (counts[bin] ?? 0) + 1;
    return counts;
  };
  const retries = plan.retry && {
    attempts: countTimes(
      requests.flatMap(({ dueMs, earlier = [] }) => [
        dueMs,
        ...earlier.map(({ retriedAtMs }) => retriedAtMs),
      ]),
    ),
    successes: countTimes(requests.flatMap(({ outcome, doneMs }) => (outcome === 'success' ? doneMs : []))),
  };
  const instances = [...new Set(requests.flatMap(({ servedBy }) => servedBy ?? []))].sort();
  const lost = count((request) => isLost(seen, request));
  const isDamaged = (request: Request): boolean =>
    isConfirmed(request) &&
    !isLost(seen, request) &&
    seen.damagedOrderIds?.has(request.orderId ?? '') === true;
  const damaged = count(isDamaged);
  // An order that is confirmed after the end of the load belongs to the last bin.
  const countResponses = (orders: readonly Request[]): number[] =>
    countTimes(orders.map(({ doneMs }) => Math.min(doneMs, durationMs - 1)));
  const primaries = groupByPrimary(requests.filter(isConfirmed)).map(({ epoch, orders }) => ({
    epoch,
    counts: countResponses(orders),
    lost: countResponses(orders.filter((order) => isLost(seen, order))),
    ...(orders.some(isDamaged) && { damaged: countResponses(orders.filter(isDamaged)) }),
  }));
  return {
    durationMs,
    binMs,
    outcomes: {
      success: count(({ outcome }) => outcome === 'success'),
      failure: count(({ outcome }) => outcome === 'failure'),
      timeout: count(({ outcome }) => outcome === 'timeout'),
    },
    ...(lost.some(Boolean) && { lost }),
    ...(damaged.some(Boolean) && { damaged }),
    ...(primaries.length > 0 && { primaries }),
    p99Ms: bins.map((bin) => {
      const ms = latencyMs(seen, bin, 99);
      return ms === undefined ? null : Math.round(ms * 10) / 10;
    }),
    errors: count((request) => !isExpected(seen, request)),
    ...(retries && { retries }),
    servedBy: Object.fromEntries(instances.map((name) => [name, count(({ servedBy }) => servedBy === name)])),
    marks,
  };
}

/** Why requests and their earlier attempts did not succeed. */
export function failuresOf({ load }: Observation): NonNullable<TrialReport['failures']> {
  const counts: Record<string, { final: number; retried: number }> = {};
  const countsOf = (reason: string): { final: number; retried: number } =>
    (counts[reason] ??= { final: 0, retried: 0 });
  for (const request of load.requests) {
    for (const { reason } of request.earlier ?? []) if (reason !== hedgeReason) countsOf(reason).retried += 1;
    if (request.outcome !== 'success') countsOf(describeFailure(request)).final += 1;
  }
  return counts;
}
