import type { BuiltInService } from '#contract/service-names.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import { ofCanaries } from './canaries.js';
import { ofMachines } from './plan-machines.js';
import { ofDeclarations, servicesOf } from './declared-services.js';
import type { Values } from './values.js';

/** Combinations of values with which no shop can run, each with its fix. validation.yaml has those of the chart. */
export function contradictions(values: Values): string[] {
  return [
    ofServices,
    ofDeclarations,
    ofCanaries,
    ofPostgres,
    ofDatabaseNames,
    ofStoreAndShards,
    ofMachines,
  ].flatMap((find) => find(values));
}

function ofServices({ services, frontDoor, transport }: Values): string[] {
  const found: string[] = [];
  const runs = (service: BuiltInService): boolean => services[service].replicas > 0;
  const applications: BuiltInService[] = ['order', 'inventory', 'account'];
  const controlling: BuiltInService[] = ['coordinator', 'control-plane'];
  const separate = servicesOf({ services })
    .filter(([service, { replicas }]) => service !== 'monolith' && replicas > 0)
    .map(([service]) => service);
  if (!frontDoor.enabled && separate.length > 0)
    found.push(
      'frontDoor.enabled is false, and without nginx only the monolith can serve: ' +
        `set it to true, or the replicas of ${separate.join(', ')} to 0`,
    );
  if (runs('monolith')) {
    const doubled = [...applications, ...controlling].filter(runs);
    if (doubled.length > 0)
      found.push(
        `services.monolith does the work of ${doubled.map((name) => `services.${name}`).join(', ')}: ` +
          'set the replicas of one side to 0, or choose another --stage',
      );
    return found;
  }
  const needed = controlling.some(runs) ? [...applications, ...controlling] : applications;
  for (const service of needed.filter((one) => !runs(one)))
    found.push(
      `services.${service}.replicas is 0: without the monolith, the shop needs at least one replica of each of ${needed.join(', ')}`,
    );
  if (transport === 'rest' && controlling.some(runs))
    found.push(
      'transport is rest, but the coordinator and the control plane support only grpc and rpc: ' +
        'choose one of these, or --stage 9',
    );
  return found;
}

function ofPostgres({ services, postgres, orders }: Values): string[] {
  const found: string[] = [];
  const failovers = services['database-failover'].replicas;
  if (postgres.replicas > 0 && failovers === 0)
    found.push(
      'postgres.replicas is above 0: set services.database-failover.replicas to 1 or 2, since the database failover chooses the primary',
    );
  if (postgres.replicas === 0 && failovers > 0)
    found.push(
      `services.database-failover.replicas is ${failovers}, but there is no replica to promote: set it to 0, or postgres.replicas above 0`,
    );
  if (commitProtocols[orders.protocol].prepares && postgres.maxPreparedTransactions === 0)
    found.push(
      `orders.protocol is ${orders.protocol}, but postgres.maxPreparedTransactions is 0: set it to three for each order in flight, for example 256`,
    );
  return found;
}

/** Databases and roles of PostgreSQL itself, and of the database failover. */
const reservedName = /^(postgres|template[01]|public|none|pg_.*|cluster|failover|replicator)$/;

function ofDatabaseNames({ services, postgres }: Values): string[] {
  const found = servicesOf({ services })
    .filter(([, { database = '' }]) => reservedName.test(database))
    .map(
      ([service, { database }]) =>
        `services.${service}.database is ${database}, which is reserved: choose another name`,
    );
  const { database } =
    services.monolith.replicas > 0 && !postgres.split ? services.monolith : services.inventory;
  if (services.search.replicas > 0 && services.search.database !== database)
    found.push(
      `services.search.database is ${services.search.database}, but the products are in ${database}: set it to ${database}`,
    );
  return found;
}

function ofStoreAndShards({ services, store, postgres: { split, orderShards } }: Values): string[] {
  const found: string[] = [];
  if (store.external !== '' && store.replicas > 0)
    found.push(
      `store.external is set, but store.replicas is ${store.replicas}: set store.replicas to 0 to use that etcd cluster`,
    );
  if (services['database-failover'].replicas > 1 && store.external === '' && store.replicas === 0)
    found.push(
      'services.database-failover.replicas is 2, but without a store both instances would be active: ' +
        'set it to 1, or store.replicas to 3',
    );
  if (orderShards === 1) return found;
  if (services.coordinator.replicas > 0)
    found.push(
      `postgres.orderShards is ${orderShards}, but the coordinator supports only one database for orders: ` +
        'set postgres.orderShards to 1, or services.coordinator.replicas to 0',
    );
  if (services.monolith.replicas > 0 && !split)
    found.push(
      `postgres.orderShards is ${orderShards}, but postgres.split is false, and a shared database has no shards: ` +
        'set postgres.split to true, or postgres.orderShards to 1',
    );
  return found;
}
