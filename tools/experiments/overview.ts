import type { ExperimentGroup } from '#contract/console/experiment-groups.js';
import { defaultStage } from '#launcher/plan/topology.js';
import { needs } from './figures/catalogue.js';
import type { Experiment } from './file/experiment.js';
import { orderOfTrials, tracelessVerbs } from './run-experiment.js';

/** Typical durations on two cores. A later stage has more processes to start. */
const typicalMs = { startPerStage: 2_000, aroundLoad: 2_000, capacitySearch: 60_000 } as const;

export function groupOf(name: string): ExperimentGroup {
  if (/^(balancing-|slow-instance)/.test(name)) return 'balancing';
  if (/^(retry-|hedged-|double-charge)/.test(name)) return 'retries';
  if (/^(bad-release|watch)/.test(name)) return 'releases';
  return /^(stage-|what-batching)/.test(name) ? 'stages' : 'failures';
}

export function estimateMinutes({ variants, rounds, figures }: Experiment): number {
  let totalMs = variants.some(({ load }) => load.ofCapacity) ? typicalMs.capacitySearch : 0;
  let runningShop: string | undefined;
  for (const { variant } of orderOfTrials(variants, rounds)) {
    const { stage = defaultStage, values, load, steps } = variant;
    const shop = JSON.stringify([stage, values]);
    if (shop !== runningShop) totalMs += stage * typicalMs.startPerStage;
    if (needs(figures, 'capacity')) totalMs += typicalMs.capacitySearch;
    totalMs += load['warm-up'] + load.duration + typicalMs.aroundLoad;
    runningShop = steps.every(({ action }) => tracelessVerbs.has(action.verb)) ? shop : undefined;
  }
  return Math.max(1, Math.round(totalMs / 60_000));
}
