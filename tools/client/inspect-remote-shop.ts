import type { Cluster } from './database-client.js';
import type { ControlClient } from './control-client.js';
import type { ListedMembers } from '#contract/membership/listed-members.js';

export interface InspectedProcess {
  readonly name: string;
  readonly kind: 'service' | 'postgres';
  readonly state: 'ready' | 'unready' | 'dead';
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

/**
 * The processes of a shop, as the control plane and the database failover know them. Empty at the stages whose processes
 * send no heartbeats.
 */
export async function inspectRemoteShop({
  members,
  database,
  processes,
}: ControlClient): Promise<InspectedProcess[]> {
  const [view, clusters] = await Promise.all([members.find(), database.findAll()]);
  const hasCoordinators = view?.members.some(({ service }) => service === 'coordinator') === true;
  const isLeaderless =
    hasCoordinators && (await processes.list()).every(({ pulse }) => pulse?.term === undefined);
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
  return [...services, ...servers].sort((one, other) => one.name.localeCompare(other.name));
}
