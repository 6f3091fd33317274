import { clusterOfMember, serverName } from '#contract/database/cluster-names.js';

import type { PlannedCluster } from '../plan/plan-clusters.js';
import type { Servers } from './servers.js';
import { startPrimaries, type DatabaseContext, type StartedCluster } from './start-database.js';

type ClusterSite = Pick<DatabaseContext, 'supervisor'>;

const stopTimeoutMs = 5_000;

/** The PostgreSQL clusters that this launcher runs. During `evolve` they are those of two stages. */
export class LocalClusters {
  /** The servers of each cluster with replicas, by the name of the cluster. */
  readonly replicated = new Map<string, Servers>();

  constructor(private readonly site: ClusterSite) {}

  /**
   * Starts the primaries of these clusters, beside any that run.
   * @returns the clusters with replicas, which the caller starts
   */
  start(context: DatabaseContext, clusters: readonly PlannedCluster[]): Promise<StartedCluster[]> {
    return startPrimaries(context, clusters, ({ name, servers }) => this.replicated.set(name, servers));
  }

  /** Process name and port of a cluster's single server, or of its current primary. */
  primaryOf({ name, members, port }: PlannedCluster): { readonly name: string; readonly port: number } {
    const primary = this.replicated.get(name)?.primary;
    return members.find((member) => member.name === primary) ?? { name: serverName(name), port };
  }

  /** The current primaries of the clusters with replicas. */
  get primaries(): string[] {
    return [...this.replicated.values()].map(({ primary }) => primary);
  }

  /** Ends the servers of one cluster, and keeps their data. Idempotent. */
  async stop(cluster: string): Promise<void> {
    const { supervisor } = this.site;
    const servers = this.replicated.get(cluster);
    this.replicated.delete(cluster);
    servers?.close();
    const names = supervisor.names('postgres').filter((name) => clusterOfMember(name) === cluster);
    // The primary ends first, so that the replicas receive its complete log.
    const primary = names.filter((name) => name === servers?.primary);
    await supervisor.remove(primary, stopTimeoutMs);
    await supervisor.remove(
      names.filter((name) => !primary.includes(name)),
      stopTimeoutMs,
    );
  }

  /** Cancels waiting starts, and replaces no more replicas. The servers keep running. */
  close(): void {
    for (const servers of this.replicated.values()) servers.close();
  }
}
