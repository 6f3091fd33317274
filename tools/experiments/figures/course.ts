import type { Course, StepMark } from '#contract/console/experiment.js';
import { latencyMs } from './catalogue.js';
import type { Observation, Request } from './observation.js';

const binSizesMs = [250, 500, 1_000, 2_000, 5_000, 10_000];
const maxBins = 60;

/** The requests over time, for the plots. */
export function courseOf(seen: Observation, marks: readonly StepMark[]): Course {
  const { requests, plan } = seen.load;
  const { durationMs } = plan;
  const binMs = binSizesMs.find((size) => durationMs / size <= maxBins) ?? durationMs;
  const bins = Array.from({ length: Math.ceil(durationMs / binMs) }, (): Request[] => []);
  for (const request of requests) bins[Math.floor(request.dueMs / binMs)]?.push(request);
  const count = (isCounted: (request: Request) => boolean): number[] =>
    bins.map((bin) => bin.filter(isCounted).length);
  const instances = [...new Set(requests.flatMap(({ servedBy }) => servedBy ?? []))].sort();
  return {
    durationMs,
    binMs,
    outcomes: {
      success: count(({ outcome }) => outcome === 'success'),
      failure: count(({ outcome }) => outcome === 'failure'),
      timeout: count(({ outcome }) => outcome === 'timeout'),
    },
    p99Ms: bins.map((bin) => {
      const ms = latencyMs(seen, bin, 99);
      return ms === undefined ? null : Math.round(ms * 10) / 10;
    }),
    servedBy: Object.fromEntries(instances.map((name) => [name, count(({ servedBy }) => servedBy === name)])),
    marks,
  };
}
