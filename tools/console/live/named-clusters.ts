import type { PlannedNode } from '#contract/console/stage-plans.js';
import { clusterOfMember, serverName, sharedCluster } from '#contract/database/cluster-names.js';
import type { Observation } from './observed-process.js';

export const isOfNamedCluster = (server: string): boolean => clusterOfMember(server) !== sharedCluster;

/**
 * The PostgreSQL servers of a shop with `postgres.layout=separate`. The plans of the stages know the shared cluster only,
 * so these servers are taken from the reports of the processes.
 */
export class NamedClusters {
  private readonly names = new Set<string>();

  learn(processes: readonly Observation[]): void {
    const reported = processes.flatMap(({ now }) => Object.keys(now?.pulse.servers ?? {}));
    for (const name of reported.filter(isOfNamedCluster)) this.names.add(name);
  }

  /** The planned servers, with the reported clusters instead of the shared one. Each cluster is a service of its own. */
  replaceShared(planned: readonly PlannedNode[]): readonly PlannedNode[] {
    if (this.names.size === 0) return planned;
    const servers = [...this.names].toSorted().map((name): PlannedNode => ({
      name,
      service: serverName(clusterOfMember(name)),
      kind: 'postgres',
      databases: [],
    }));
    return [...planned.filter(({ kind }) => kind !== 'postgres'), ...servers];
  }
}
