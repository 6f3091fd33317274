import { Failure } from '#client/failure.js';
import { isMapping, mappingOf, overlay, valueAt, type Mapping } from '../plan/values/mapping.js';
import type { Values } from '../plan/values/values.js';

/**
 * Completes the values of `release start`. A canary that was removed with `replicas: 0` leaves its values behind, and a
 * new version must not inherit them: it would not start, or would run the former program.
 * @throws Failure if `change` only adjusts a removed canary, which would have no effect
 */
export function renewCanaries({ services }: Pick<Values, 'services'>, change: Mapping): Mapping {
  let completed = change;
  for (const [name, service] of Object.entries(services)) {
    const path = `services.${name}.canary`;
    const given = valueAt(change, path);
    if (service?.canary?.replicas !== 0 || !isMapping(given)) continue;
    if (given['program'] || given['image'])
      completed = overlay(
        mappingOf(path, { program: null, image: null, replicas: null, percent: null }),
        completed,
      );
    else if (given['replicas'] === undefined)
      throw new Failure(
        `${name} has no canary, because ${path}.replicas is 0. Set ${path}.program or ${path}.replicas.`,
      );
  }
  return completed;
}
