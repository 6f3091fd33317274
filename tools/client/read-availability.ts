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

/** A probe of a silent server has its result after this time. */
const maxProbeMs = 1_200;
const probePollMs = 10;

/** A request for the pulses makes the services probe the store and Redis. Returns the pulses that have these results. */
export async function listAfterProbes(list: Processes['list']): ReturnType<Processes['list']> {
  const deadlineMs = performance.now() + maxProbeMs;
  const before = new Map((await list()).map(({ name, pulse }) => [name, pulse?.probes]));
  for (let pauseMs = probePollMs; ; pauseMs *= 2) {
    const isLast = performance.now() >= deadlineMs;
    const latest = await list();
    const isProbing = latest.some(
      ({ name, pulse }) => pulse?.probes !== undefined && pulse.probes === before.get(name),
    );
    if (isLast || !isProbing) return latest;
    await delay(Math.max(0, Math.min(pauseMs, deadlineMs - performance.now())));
  }
}

interface ShopSources {
  readonly processes: Processes;
  readonly clusters: Promise<readonly Cluster[] | undefined>;
  readonly nginx: NodeState | undefined;
  /** The state of a process without a pulse. */
  readonly absenceOf: (name: string) => ProcessReport['state'];
  /** It knows the results at nginx. */
  readonly launcher?: LauncherClient | undefined;
}

/** Asks each process, and derives what customers can do. The result is `unknown` if no list of them arrives. */
export async function readAvailability(sources: ShopSources): Promise<Availability> {
  const { processes, nginx, absenceOf, launcher } = sources;
  const list = (): ReturnType<Processes['list']> => processes.list().catch(() => []);
  const [latest, clusters = []] = await Promise.all([listAfterProbes(list), sources.clusters]);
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
