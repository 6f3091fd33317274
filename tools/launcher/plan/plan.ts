import { canaryName } from '#contract/canaries.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';

import {
  memberNames,
  type ClusterContents,
  type PlannedCluster,
  type PlannedMember,
} from './plan-clusters.js';
import type { ServiceName, Values } from './topology.js';
import { canaryOf, countInstances } from './values/canaries.js';
import { clustersOf, databaseOf, databasesOf, type ServiceDatabase } from './values/databases.js';
import { servicesOf } from './values/declared-services.js';

export { clustersOf, databasesOf, memberNames, type PlannedCluster, type PlannedMember };
export { placementOf, type ContextDatabaseNames } from './values/databases.js';

/** Instance of a service with its ports. */
export interface PlannedService extends ServiceDatabase {
  readonly name: string;
  readonly service: ServiceName;
  readonly httpPort: number;
  /** Port for calls of other services over gRPC or the RPC. Absent if there are none. */
  readonly callPort: number | undefined;
  /**
   * Set only for a canary instance: the percentage of the service's requests that go to its canary instances in total.
   */
  readonly canaryPercent?: number;
}

export interface PortPlan {
  /** Port of the shop. Without a front door, the first instance uses it, and the others use the next ones. */
  readonly frontDoor: number;
  /** Free ports, used in turn. */
  readonly others: readonly number[];
}

/** Member of the replicated store. */
export interface PlannedStoreMember {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** Ports of the TCP proxies, one for each other member by its name. Empty without `--network-faults`. */
  readonly proxyPorts: ReadonlyMap<string, number>;
}

export interface ShopPlan {
  readonly store: readonly PlannedStoreMember[];
  readonly services: readonly PlannedService[];
  /** Each database has a role of the same name. */
  readonly databases: readonly string[];
  /** One in the layout `shared`, and otherwise one for each database. */
  readonly clusters: readonly PlannedCluster[];
  /** The members of all clusters; empty without replicas. */
  readonly members: readonly PlannedMember[];
  /** Port of the first cluster. */
  readonly postgresPort: number;
  readonly redisPort: number | undefined;
  /** Absent without `--network-faults`. */
  readonly proxyControlPort: number | undefined;
}

/** The values of a stage, with the processes and ports that follow from them. */
export interface PlannedStage {
  readonly values: Values;
  readonly plan: ShopPlan;
}

/**
 * Two for each instance of a service and each member of the store, one for each PostgreSQL server, one for Redis. TCP
 * proxies need two for each PostgreSQL server, one for each pair of the store's members, and one for their control.
 */
export function portsNeeded(values: Values): number {
  const { services, store, postgres } = values;
  const servers = clustersOf(values).length * (1 + postgres.replicas);
  const proxies = postgres.networkFaults ? 2 * servers + store.replicas * (store.replicas - 1) : 0;
  const instances = servicesOf({ services }).reduce(
    (sum, [, service]) => sum + countInstances(service),
    store.replicas,
  );
  return servers + proxies + 2 + 2 * instances;
}

/** Public ports: that of the front door, or those of all instances without one. */
export function publicPorts({ frontDoor, services }: Values, port: number): number[] {
  const doors = frontDoor.enabled ? 1 : services.monolith.replicas;
  return Array.from({ length: doors }, (_, index) => port + index);
}

/**
 * Processes with their names and ports. Without a front door, clients call the instances of the monolith
 * directly.
 * @param primaryOf the member of a cluster that was its primary in the latest run
 */
export function planShop(
  values: Values,
  ports: PortPlan,
  primaryOf: (cluster: string) => string | undefined = () => undefined,
): ShopPlan {
  const free = [...ports.others];
  const next = (): number => {
    const port = free.shift();
    if (port === undefined) throw new Error('too few ports were reserved');
    return port;
  };
  const { replicas: replicaCount, networkFaults } = values.postgres;
  const hasNetworkFaults = networkFaults && replicaCount > 0;
  const clusters = clustersOf(values).map((cluster): PlannedCluster => {
    const members = memberNames(replicaCount, primaryOf(cluster.name), cluster.name).map((name) => ({
      name,
      port: next(),
      proxyPorts: hasNetworkFaults ? { clients: next(), replication: next() } : undefined,
    }));
    return { ...cluster, members, port: members[0]?.port ?? next() };
  });
  const proxyControlPort = hasNetworkFaults ? next() : undefined;
  const redisPort = values.redis.enabled ? next() : undefined;
  const storeNames = Array.from({ length: values.store.replicas }, (_, index) => `store-${index + 1}`);
  const store = storeNames.map((name) => ({
    name,
    clientPort: next(),
    peerPort: next(),
    proxyPorts: new Map(
      hasNetworkFaults
        ? storeNames.filter((other) => other !== name).map((other): [string, number] => [other, next()])
        : [],
    ),
  }));
  const services = servicesOf(values).flatMap(([service, declared]) => {
    const { replicas } = declared;
    const instance = (name: string, index: number): PlannedService => ({
      name,
      service,
      httpPort: values.frontDoor.enabled ? next() : ports.frontDoor + index,
      callPort: servesCalls(service, values) ? next() : undefined,
      ...databaseOf(service, values),
    });
    const canary = canaryOf(declared) ?? { replicas: 0, percent: 0 };
    return [
      ...Array.from({ length: replicas }, (_, index) =>
        instance(replicas === 1 ? service : `${service}-${index + 1}`, index),
      ),
      ...Array.from({ length: canary.replicas }, (_, index) => ({
        ...instance(`${canaryName(service)}-${index + 1}`, index),
        canaryPercent: canary.percent,
      })),
    ];
  });
  const closed = services.find(({ service }) => !values.frontDoor.enabled && service !== 'monolith');
  if (closed !== undefined)
    throw new Error(`without a load balancer only the monolith can serve requests, not ${closed.name}`);
  const databases = clusters.flatMap((cluster) => cluster.databases);
  return { store, services, databases, ...withClusters(clusters), redisPort, proxyControlPort };
}

/** The fields of a plan that describe its PostgreSQL servers. */
export function withClusters(
  clusters: readonly PlannedCluster[],
): Pick<ShopPlan, 'clusters' | 'members' | 'postgresPort'> {
  return {
    clusters,
    members: clusters.flatMap(({ members }) => members),
    postgresPort: clusters[0]?.port ?? 0,
  };
}

/** Services in the monolith call each other directly. Only the control plane calls search. */
function servesCalls(service: ServiceName, { services, transport }: Values): boolean {
  if (service === 'monolith' || transport === 'rest') return false;
  return service !== 'search' || services['control-plane'].replicas > 0;
}

/** Maximum of connections of all processes to one server of the cluster; without a cluster, to all databases. */
export function poolConnections({ services }: Pick<ShopPlan, 'services'>, cluster?: ClusterContents): number {
  const isInCluster = (name: string): boolean =>
    cluster === undefined || name === clusterDatabase || cluster.databases.includes(name);
  return services.reduce(
    (sum, service) => sum + service.databasePoolSize * databasesOf(service).filter(isInCluster).length,
    0,
  );
}
