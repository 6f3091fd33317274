import type { Cluster } from './database-client.js';
import type { ControlClient } from './control-client.js';
import { listAfterProbes } from './read-availability.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';

export interface InspectedProcess {
  readonly name: string;
  readonly kind: 'service' | 'postgres' | 'redis' | 'store';
  /** `down`: the process is planned, but neither sends heartbeats nor responds. */
  readonly state: 'ready' | 'unready' | 'dead' | 'down';
  /** Of a database server, and `active` for one of several database failovers. */
  readonly role?: string;
  /** Set only for a service, not for a database server. */
  readonly version?: string;
  /** Set only for a canary: the percentage of its service's requests that all canaries of that service get together. */
  readonly canaryPercent?: number;
}

type MemberState = ListedMembers['members'][number]['state'];
type DatabaseRole = Cluster['members'][number]['role'];

const memberStates: Record<MemberState, InspectedProcess['state']> = {
  alive: 'ready',
  suspect: 'unready',
  leaving: 'unready',
  dead: 'dead',
};

const databaseStates: Record<DatabaseRole, InspectedProcess['state']> = {
  primary: 'ready',
  replica: 'ready',
  'old-primary': 'unready',
  unreachable: 'dead',
};

/** The planned processes of a shop, as the control plane, the database failover and the services see them. */
export async function inspectRemoteShop({
  members,
  database,
  processes,
}: ControlClient): Promise<InspectedProcess[]> {
  const planned = await listAfterProbes(() => processes.list());
  const [view, clusters] = await Promise.all([members.find(), database.findAll()]);
  const isLeaderless = planned.every(({ pulse }) => pulse?.term === undefined);
  const services = (view?.members ?? []).map(
    ({ name, service, state, version, canaryPercent }): InspectedProcess => ({
      name,
      kind: 'service',
      version,
      ...(canaryPercent !== undefined && { canaryPercent }),
      // If no coordinator is the leader, report even the live coordinators as `unready`, because no order can complete.
      state: isLeaderless && service === 'coordinator' && state === 'alive' ? 'unready' : memberStates[state],
      ...(name === clusters[0]?.failover && { role: 'active' }),
    }),
  );
  const servers = clusters
    .flatMap((cluster) => cluster.members)
    .map(({ name, role, refusesConnections }): InspectedProcess => ({
      name,
      kind: 'postgres',
      state: refusesConnections === true ? 'unready' : databaseStates[role],
      role,
    }));
  const others = listUnknown(planned, services).map(({ name, pulse }): InspectedProcess => ({
    name,
    kind: 'service',
    state: pulse === undefined ? 'down' : 'ready',
    ...(pulse?.version !== undefined && { version: pulse.version }),
    ...(pulse?.canaryPercent !== undefined && { canaryPercent: pulse.canaryPercent }),
  }));
  const observed = listObserved(planned).filter(({ kind }) => kind !== 'postgres' || clusters.length === 0);
  return [...services, ...others, ...servers, ...observed].sort((one, other) =>
    one.name.localeCompare(other.name),
  );
}

/**
 * Returns the planned processes that are no members. The control plane forgets a dead member after a minute, and
 * earlier stages have no members. With an autoscaler, the only planned instance `order` calls itself `order-1`.
 */
export function listUnknown(
  planned: readonly ProcessPulse[],
  members: readonly { readonly name: string }[],
): ProcessPulse[] {
  const names = new Set(members.map(({ name }) => name));
  return planned.filter(({ name, pulse }) => !names.has(pulse?.name ?? name) && !names.has(`${name}-1`));
}

/** Returns the servers that the services call. A server is ready if it responds to any service. */
function listObserved(planned: readonly ProcessPulse[]): InspectedProcess[] {
  const seen = planned.flatMap(({ pulse }) => Object.entries(pulse?.servers ?? {}));
  return [...new Set(seen.map(([name]) => name))].map((name) => {
    const states = seen.flatMap(([server, state]) => (server === name ? state : []));
    return {
      name,
      kind: name === 'redis' ? 'redis' : name.includes('postgres') ? 'postgres' : 'store',
      state: states.includes('responding') ? 'ready' : states.includes('down') ? 'down' : 'unready',
    };
  });
}
