import { join } from 'node:path';
import type { ReleaseRequest } from '#contract/release.js';
import { repositoryRoot } from '#launcher/repository.js';
import { readValuesFile } from '#launcher/plan/values/values-file.js';
import { type ReleaseAction } from '../file/experiment.js';
import { badVersions } from '../file/choices.js';

type Canaries = Readonly<Record<string, { readonly canary: { readonly program: string } }>>;

/** Returns the canaries that a file in examples/releases declares, each with the name of its service. */
function readCanaries(version: string): [service: string, values: Canaries[string]][] {
  const { values } = readValuesFile(join(repositoryRoot, 'examples/releases', `${version}.yaml`));
  return Object.entries(values['services'] as Canaries);
}

/**
 * Builds the request to the launcher for a `release` step. In the request's chart values, `canary: null` removes a
 * service's canary, and `program: null` returns the service to its normal program.
 */
export function toReleaseRequest({ version, instances, share }: ReleaseAction): ReleaseRequest {
  const changes =
    version === 'stable'
      ? badVersions.flatMap(readCanaries).map(([service]) => [service, { canary: null, program: null }])
      : readCanaries(version).map(([service, { canary }]) => [
          service,
          instances === 'all'
            ? { canary: null, program: canary.program }
            : { canary: { ...canary, percent: Math.round(share * 100) } },
        ]);
  return { action: 'start', values: { services: Object.fromEntries(changes) } };
}
