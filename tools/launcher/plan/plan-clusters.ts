import { clusterOfDatabase, memberName, sharedCluster } from '#contract/database/cluster-names.js';

/** Server of a PostgreSQL cluster with replicas. */
export interface PlannedMember {
  readonly name: string;
  /** Port of the server itself. */
  readonly port: number;
  /** Ports of the TCP proxy, for services and for replicas. Absent without `--network-faults`. */
  readonly proxyPorts: { readonly clients: number; readonly replication: number } | undefined;
}

/** A PostgreSQL cluster with the databases that it stores. */
export interface ClusterContents {
  /** `sharedCluster` in the layout `shared`. */
  readonly name: string;
  readonly databases: readonly string[];
}

/** A primary with its replicas, or a single server. */
export interface PlannedCluster extends ClusterContents {
  /** Primary and replicas; empty for a single server. */
  readonly members: readonly PlannedMember[];
  /** Port of the single server, or of the first member. */
  readonly port: number;
}

/** One cluster for all databases, or one for each. */
export function assignDatabases(databases: readonly string[], isSeparate: boolean): ClusterContents[] {
  if (!isSeparate) return [{ name: sharedCluster, databases }];
  return databases.map((database) => ({ name: clusterOfDatabase(database), databases: [database] }));
}

/** Names of a cluster's members. They include the primary of an earlier run, which has the current data. */
export function memberNames(replicas: number, primary?: string, cluster = sharedCluster): string[] {
  if (replicas === 0) return [];
  const names = Array.from({ length: replicas + 1 }, (_, index) => memberName(cluster, index + 1));
  return primary === undefined || names.includes(primary) ? names : [...names.slice(0, -1), primary];
}

/** The cluster that stores a database. The shared cluster also has those of other stages. */
export function findCluster<Cluster extends ClusterContents>(
  clusters: readonly Cluster[],
  database: string,
): Cluster | undefined {
  return clusters.find(({ name, databases }) => name === sharedCluster || databases.includes(database));
}

/** The port at which services reach a server. */
export function clientPort({ port, proxyPorts }: PlannedMember): number {
  return proxyPorts?.clients ?? port;
}
