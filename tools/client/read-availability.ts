import { setTimeout as delay } from 'node:timers/promises';
import { expectFromParts } from '#contract/console/availability-parts.js';
import {
  deriveAvailability,
  resultsOfInstances,
  type Availability,
  type ProcessReport,
} from '#contract/console/availability.js';
import type { NodeState } from '#contract/console/pulse.js';
import type { Cluster } from './database-client.js';
import type { LauncherClient } from './launcher-client.js';
import type { Processes } from './processes-client.js';

/** A request for the pulses makes the services probe the store and Redis. The next request after this time has the result. */
export const probeMs = 1_200;

interface ShopSources {
  readonly processes: Processes;
  readonly clusters: Promise<readonly Cluster[] | undefined>;
  readonly nginx: NodeState | undefined;
  /** The state of a process without a pulse. */
  readonly absenceOf: (name: string) => ProcessReport['state'];
  /** It knows the results at nginx. */
  readonly launcher?: LauncherClient | undefined;
}

/** Asks each process twice, and derives what customers can do. The result is `unknown` if no list of them arrives. */
export async function readAvailability(sources: ShopSources): Promise<Availability> {
  const { processes, nginx, absenceOf, launcher } = sources;
  const list = (): ReturnType<Processes['list']> => processes.list().catch(() => []);
  const [, latest, clusters = []] = await Promise.all([list(), delay(probeMs).then(list), sources.clusters]);
  const results = await launcher?.results().catch(() => undefined);
  const reports = latest.map(({ name, service, pulse }): ProcessReport => ({
    name,
    service,
    state: pulse === undefined ? absenceOf(name) : 'responding',
    pulse,
  }));
  const expected = expectFromParts({ nginx, processes: reports, clusters });
  return deriveAvailability(expected, results ?? resultsOfInstances(reports), reports);
}
