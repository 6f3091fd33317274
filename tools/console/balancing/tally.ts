import type { Figures } from '#contract/console/balancing.js';
import {
  addLatencies,
  countSlow,
  noLatencies,
  quantileMs,
  sumOf,
  type Latencies,
} from '#contract/console/latencies.js';
import type { Observation } from '../live/observed-process.js';

/** The counts behind `Figures`. Unlike percentiles, they can be added. */
export interface Tally extends Pick<Figures, 'durationMs' | 'failed' | 'handled'> {
  readonly latencies: Latencies;
}

export const emptyTally: Tally = { durationMs: 0, failed: 0, handled: {}, latencies: noLatencies() };

export function addTallies(left: Tally, right: Tally): Tally {
  const handled = { ...left.handled };
  for (const [name, count] of Object.entries(right.handled)) handled[name] = (handled[name] ?? 0) + count;
  return {
    durationMs: left.durationMs + right.durationMs,
    failed: left.failed + right.failed,
    latencies: addLatencies(left.latencies, right.latencies),
    handled,
  };
}

/** Returns the requests that an instance has counted between its two latest readings. */
export function tallyOf({ name, before, now }: Observation): Tally {
  if (before === undefined || now === undefined) return emptyTally;
  // The counters of a restarted process begin at zero.
  const earlier = before.pulse.startedAtMs === now.pulse.startedAtMs ? before.pulse : undefined;
  const latencies = addLatencies(now.pulse.latencies, earlier?.latencies ?? noLatencies(), -1);
  const requests = sumOf(now.pulse.requests) - sumOf(earlier?.requests ?? []);
  const calls = now.pulse.incomingCalls.ended - (earlier?.incomingCalls.ended ?? 0);
  const handled = requests + calls > 0 ? { [name]: requests + calls } : {};
  // A load tool closes its connections when it ends. The shop has not failed the requests that were in flight.
  const abandoned = (now.pulse.abandoned ?? 0) - (earlier?.abandoned ?? 0);
  return { durationMs: 0, failed: requests - abandoned - sumOf(latencies.counts), latencies, handled };
}

export function figuresOf({ latencies, ...counts }: Tally): Figures {
  const served = sumOf(latencies.counts);
  const round = (ms: number): number => Number(ms.toPrecision(3));
  return {
    ...counts,
    requests: served + counts.failed,
    slow: countSlow(latencies),
    ...(served > 0 && {
      meanMs: round(latencies.sumMs / served),
      p90Ms: round(quantileMs(latencies, 0.9)),
      p99Ms: round(quantileMs(latencies, 0.99)),
    }),
  };
}
