import type { ServiceName } from '#contract/service-names.js';
import type { ContextName } from '#database/config.js';
import type { Placement } from '#database/evolve/moves.js';
import { clusterDatabase, failoverRole } from '#database/postgres/replication-names.js';

import { assignDatabases, type ClusterContents } from '../plan-clusters.js';
import { servicesOf } from './declared-services.js';
import { layoutOf } from './layout.js';
import type { ServiceValues, Values } from './values.js';

/** Connections of the database failover, besides one to each member. It sends few queries. */
const failoverPoolSize = 2;
/** Connections of an added service whose declaration names no number. */
const defaultPoolSize = 8;

/** Databases of a process with several of them, by context. Each one has a role of the same name. */
export type ContextDatabaseNames = Readonly<Partial<Record<ContextName, readonly string[]>>>;

/** The databases of a service, and its connections to them. */
export interface ServiceDatabase {
  /** Name of the database, if there is only one. */
  readonly database: string | undefined;
  /** Role for the connections to the database. */
  readonly databaseRole: string | undefined;
  /** Databases by context, if there are several. */
  readonly contexts: ContextDatabaseNames | undefined;
  /** Connections to each database. */
  readonly databasePoolSize: number;
}

/** The PostgreSQL clusters of a stage, with their databases. */
export function clustersOf(values: Values): ClusterContents[] {
  const used = servicesOf(values).flatMap(([service, { replicas }]) =>
    replicas === 0 ? [] : databasesOf(databaseOf(service, values)),
  );
  const databases = [...new Set(used)].filter((name) => name !== clusterDatabase);
  return assignDatabases(databases, layoutOf(values) === 'separate');
}

export function databaseOf(service: ServiceName, values: Values): ServiceDatabase {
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
export function databasesOf({ database, contexts }: ServiceDatabase): readonly string[] {
  if (contexts !== undefined) return Object.values(contexts).flat();
  return database === undefined ? [] : [database];
}
