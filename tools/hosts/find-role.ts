import type { Cluster } from '#client/database-client.js';
import type { ProcessPulse } from '#contract/control/process-openapi.js';
import type { Role } from './disturbance.js';

/** Where a host learns the roles. */
export interface RoleSources {
  /** Undefined without replicas. */
  readonly cluster: () => Promise<Cluster | undefined>;
  readonly pulses: () => Promise<readonly ProcessPulse[]>;
}

/** The process that has a role now; of several the last by name. */
export async function findRole(role: Role, sources: RoleSources): Promise<string | undefined> {
  if (role === 'primary' || role === 'replica')
    return (await sources.cluster())?.members.findLast((member) => member.role === role)?.name;
  const processes = await sources.pulses();
  if (role === 'store-leader') return processes.flatMap(({ pulse }) => pulse?.storeLeader ?? [])[0];
  const coordinators = processes.flatMap(({ service, pulse }) =>
    service === 'coordinator' ? (pulse ?? []) : [],
  );
  if (role === 'standby-coordinator') return coordinators.findLast(({ term }) => term === undefined)?.name;
  // A replaced coordinator may not know that yet.
  const newestTerm = Math.max(...coordinators.map(({ term = 0 }) => term));
  return coordinators.find(({ term }) => term === newestTerm)?.name;
}
