import type { ContextName } from '#database/config.js';
import type { Placement } from '#database/evolve/moves.js';
import { clusterDatabase, failoverRole } from '#database/postgres/replication-names.js';

import type { ServiceName, Values } from './topology.js';
import { servicesOf } from './values/declared-services.js';
import type { ServiceValues } from './values/values.js';

/** Connections of the database failover, besides one to each member. It sends few queries. */
const failoverPoolSize = 2;
/** Connections of an added service whose declaration names no number. */
const defaultPoolSize = 8;

/** Databases of a process with several of them, by context. Each one has a role of the same name. */
export type ContextDatabaseNames = Readonly<Partial<Record<ContextName, readonly string[]>>>;

/** Instance of a service with its ports. */
export interface PlannedService {
  readonly name: string;
  readonly service: ServiceName;
  readonly httpPort: number;
  /** Port for calls of other services over gRPC or the RPC. Absent if there are none. */
  readonly callPort: number | undefined;
  /** Name of the database, if there is only one. */
  readonly database: string | undefined;
  /** Role for the connections to the database. */
  readonly databaseRole: string | undefined;
  /** Databases by context, if there are several. */
  readonly contexts: ContextDatabaseNames | undefined;
  /** Connections to each database. */
  readonly databasePoolSize: number;
}

export interface PortPlan {
  /** Port of the shop. Without a front door, the first instance uses it, and the others use the next ones. */
  readonly frontDoor: number;
  /** Free ports, used in turn. */
  readonly others: readonly number[];
}

/** Server of a PostgreSQL cluster. */
export interface PlannedMember {
  readonly name: string;
  /** Port of the server itself. */
  readonly port: number;
  /** Ports of the TCP proxy, for services and for replicas. Absent without `--network-faults`. */
  readonly proxyPorts: { readonly clients: number; readonly replication: number } | undefined;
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
  /** Primary and replicas; empty for a single server. */
  readonly members: readonly PlannedMember[];
  /** Port of the single server, or of the first member. */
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
export function portsNeeded({ services, store, postgres }: Values): number {
  const servers = 1 + postgres.replicas;
  const proxies = postgres.networkFaults ? 2 * servers + store.replicas * (store.replicas - 1) : 0;
  const instances = servicesOf({ services }).reduce(
    (sum, [, { replicas }]) => sum + replicas,
    store.replicas,
  );
  return servers + proxies + 2 + 2 * instances;
}

/** Names of the members. There is at least one, so that data of an earlier cluster is found. */
export function memberNames(replicas: number, primary?: string): string[] {
  if (replicas === 0) return [];
  const names = Array.from({ length: replicas + 1 }, (_, index) => `postgres-${index + 1}`);
  return primary === undefined || names.includes(primary) ? names : [...names.slice(0, -1), primary];
}

/** Public ports: that of the front door, or those of all instances without one. */
export function publicPorts({ frontDoor, services }: Values, port: number): number[] {
  const doors = frontDoor.enabled ? 1 : services.monolith.replicas;
  return Array.from({ length: doors }, (_, index) => port + index);
}

/**
 * Processes with their names and ports. Without a front door, clients call the instances of the monolith
 * directly.
 */
export function planShop(
  values: Values,
  ports: PortPlan,
  names = memberNames(values.postgres.replicas),
): ShopPlan {
  const free = [...ports.others];
  const next = (): number => {
    const port = free.shift();
    if (port === undefined) throw new Error('too few ports were reserved');
    return port;
  };
  const hasNetworkFaults = values.postgres.networkFaults && names.length > 0;
  const members = names.map((name) => ({
    name,
    port: next(),
    proxyPorts: hasNetworkFaults ? { clients: next(), replication: next() } : undefined,
  }));
  const proxyControlPort = hasNetworkFaults ? next() : undefined;
  const postgresPort = members[0]?.port ?? next();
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
  const services = servicesOf(values).flatMap(([service, { replicas }]) => {
    return Array.from({ length: replicas }, (_, index) => ({
      name: replicas === 1 ? service : `${service}-${index + 1}`,
      service,
      httpPort: values.frontDoor.enabled ? next() : ports.frontDoor + index,
      callPort: servesCalls(service, values) ? next() : undefined,
      ...databaseOf(service, values),
    }));
  });
  const closed = services.find(({ service }) => !values.frontDoor.enabled && service !== 'monolith');
  if (closed !== undefined)
    throw new Error(`without a front door only copies of the monolith can serve, not ${closed.name}`);
  const databases = [...new Set(services.flatMap(databasesOf))].filter((name) => name !== clusterDatabase);
  return { store, services, databases, members, postgresPort, redisPort, proxyControlPort };
}

/** Services in the monolith call each other directly. Only the control plane calls search. */
function servesCalls(service: ServiceName, { services, transport }: Values): boolean {
  if (service === 'monolith' || transport === 'rest') return false;
  return service !== 'search' || services['control-plane'].replicas > 0;
}

type ServiceDatabase = Pick<PlannedService, 'database' | 'databaseRole' | 'contexts' | 'databasePoolSize'>;

function databaseOf(service: ServiceName, values: Values): ServiceDatabase {
  if (service === 'database-failover' && values.postgres.replicas > 0) {
    return {
      database: clusterDatabase,
      databaseRole: failoverRole,
      contexts: undefined,
      databasePoolSize: failoverPoolSize,
    };
  }
  const { database, databasePoolSize = database === undefined ? 0 : defaultPoolSize } =
    values.services[service] ?? {};
  const contexts = contextsOf(service, values);
  const only = contexts === undefined ? database : undefined;
  return { database: only, databaseRole: only, contexts, databasePoolSize };
}

/** The databases in which a stage keeps accounts, products and orders. */
export function placementOf(values: Values): Placement {
  const { services, postgres } = values;
  if (services.monolith.replicas > 0 && !postgres.split) {
    const shared = [databaseName(services.monolith)];
    return { account: shared, inventory: shared, orders: shared };
  }
  return {
    account: [databaseName(services.account)],
    inventory: [databaseName(services.inventory)],
    orders: orderDatabases(values),
  };
}

function contextsOf(service: ServiceName, values: Values): ContextDatabaseNames | undefined {
  const { postgres } = values;
  if (service === 'order' && postgres.orderShards > 1) return { orders: orderDatabases(values) };
  return service === 'monolith' && postgres.split ? placementOf(values) : undefined;
}

function orderDatabases({ services, postgres: { orderShards } }: Values): string[] {
  const database = databaseName(services.order);
  if (orderShards === 1) return [database];
  return Array.from({ length: orderShards }, (_, index) => `${database}_${index + 1}`);
}

function databaseName({ database }: ServiceValues): string {
  if (database === undefined) throw new Error('a service that stores something has no database');
  return database;
}

/** All databases of a service. */
export function databasesOf({ database, contexts }: PlannedService): readonly string[] {
  if (contexts !== undefined) return Object.values(contexts).flat();
  return database === undefined ? [] : [database];
}

/** Maximum of connections of all processes to one server. */
export function poolConnections({ services }: Pick<ShopPlan, 'services'>): number {
  return services.reduce((sum, service) => sum + service.databasePoolSize * databasesOf(service).length, 0);
}
