import type { Experiment, Variant } from '../file/experiment.js';
import { hasProxies } from './check-evolve.js';

/** Reports a problem of the experiment file for each `release` action that the launcher would refuse or ignore. */
export function checkReleases(experiment: Experiment, { steps }: Variant): void {
  const { source } = experiment;
  let isStable = true;
  for (const { path, action } of steps.toSorted((one, other) => one.atMs - other.atMs)) {
    if (action.verb !== 'release') continue;
    if (steps.some((other) => other.action.verb === 'evolve'))
      source.add(path, 'a variant can either release a version or evolve');
    else if (action.version === 'stable' && isStable)
      source.add(path, 'the stable version runs already at that time: release another version first');
    else if (action.version !== 'stable' && action.instances === 'one' && hasProxies(experiment))
      source.add(
        path,
        'a file with cut, partition or delay has proxies, which a canary cannot join: use "instances: all"',
      );
    isStable = action.version === 'stable';
  }
}
