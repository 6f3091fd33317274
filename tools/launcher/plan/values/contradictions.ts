import type { BuiltInService } from '#contract/service-names.js';
import { commitProtocols } from '#protocols/commit/catalogue.js';
import { ofCanaries } from './canaries.js';
import { ofMachines } from './plan-machines.js';
import { ofDeclarations, servicesOf } from './declared-services.js';
import type { Values } from './values.js';
import type { Complaint } from './complaint.js';

/** Combinations of values with which no shop can run, each with its fix. validation.yaml has those of the chart. */
export function findContradictions(values: Values): Complaint[] {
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

export function contradictions(values: Values): string[] {
  return findContradictions(values).map(({ en }) => en);
}

function ofServices({ services, frontDoor, transport }: Values): Complaint[] {
  const found: Complaint[] = [];
  const runs = (service: BuiltInService): boolean => services[service].replicas > 0;
  const applications: BuiltInService[] = ['order', 'inventory', 'account'];
  const controlling: BuiltInService[] = ['coordinator', 'control-plane'];
  const separate = servicesOf({ services })
    .filter(([service, { replicas }]) => service !== 'monolith' && replicas > 0)
    .map(([service]) => service);
  if (!frontDoor.enabled && separate.length > 0)
    found.push({
      en:
        'frontDoor.enabled is false, and without nginx only the monolith can serve: ' +
        `set it to true, or the replicas of ${separate.join(', ')} to 0`,
      zh: `frontDoor.enabled 是 false，而没有 nginx 时只有单体应用能提供服务：请把它设为 true，或把 ${separate.join('、')} 的 replicas 设为 0`,
    });
  if (runs('monolith')) {
    const doubled = [...applications, ...controlling].filter(runs);
    if (doubled.length > 0)
      found.push({
        en:
          `services.monolith does the work of ${doubled.map((name) => `services.${name}`).join(', ')}: ` +
          'set the replicas of one side to 0, or choose another stage',
        zh: `services.monolith 已经承担了 ${doubled.join('、')} 的工作：请把其中一方的 replicas 设为 0，或选择其他阶段`,
      });
    return found;
  }
  const needed = controlling.some(runs) ? [...applications, ...controlling] : applications;
  for (const service of needed.filter((one) => !runs(one)))
    found.push({
      en: `services.${service}.replicas is 0: without the monolith, the shop needs at least one replica of each of ${needed.join(', ')}`,
      zh: `services.${service}.replicas 是 0：没有单体应用时，${needed.join('、')} 都至少需要一个实例`,
    });
  if (transport === 'rest' && controlling.some(runs))
    found.push({
      en:
        'transport is rest, but the coordinator and the control plane support only grpc and rpc: ' +
        'choose one of these, or stage 9',
      zh: `transport 是 rest，但协调者和控制平面只支持 grpc 和 rpc：请选择其中之一，或选择阶段 9`,
    });
  return found;
}

function ofPostgres({ services, postgres, orders }: Values): Complaint[] {
  const found: Complaint[] = [];
  const failovers = services['database-failover'].replicas;
  if (postgres.replicas > 0 && failovers === 0)
    found.push({
      en: 'postgres.replicas is above 0: set services.database-failover.replicas to 1 or 2, since the database failover chooses the primary',
      zh: `postgres.replicas 大于 0：请把 services.database-failover.replicas 设为 1 或 2，因为主库由故障转移服务选出`,
    });
  if (postgres.replicas === 0 && failovers > 0)
    found.push({
      en: `services.database-failover.replicas is ${failovers}, but there is no replica to promote: set it to 0, or postgres.replicas above 0`,
      zh: `services.database-failover.replicas 是 ${failovers}，但没有可以提升的副本：请把它设为 0，或让 postgres.replicas 大于 0`,
    });
  if (commitProtocols[orders.protocol].prepares && postgres.maxPreparedTransactions === 0)
    found.push({
      en: `orders.protocol is ${orders.protocol}, but postgres.maxPreparedTransactions is 0: set it to three for each order in flight, for example 256`,
      zh: `orders.protocol 是 ${orders.protocol}，但 postgres.maxPreparedTransactions 是 0：请按每个处理中的订单三个来设置，例如 256`,
    });
  return found;
}

/** Databases and roles of PostgreSQL itself, and of the database failover. */
const reservedName = /^(postgres|template[01]|public|none|pg_.*|cluster|failover|replicator)$/;

function ofDatabaseNames({ services, postgres }: Values): Complaint[] {
  const found = servicesOf({ services })
    .filter(([, { database = '' }]) => reservedName.test(database))
    .map(([service, { database }]) => ({
      en: `services.${service}.database is ${database}, which is reserved: choose another name`,
      zh: `services.${service}.database 是 ${database}，这是保留名称：请换一个名称`,
    }));
  const { database } =
    services.monolith.replicas > 0 && !postgres.split ? services.monolith : services.inventory;
  if (services.search.replicas > 0 && services.search.database !== database)
    found.push({
      en: `services.search.database is ${services.search.database}, but the products are in ${database}: set it to ${database}`,
      zh: `services.search.database 是 ${services.search.database}，但商品在 ${database} 中：请把它设为 ${database}`,
    });
  return found;
}

function ofStoreAndShards({ services, store, postgres: { split, orderShards } }: Values): Complaint[] {
  const found: Complaint[] = [];
  if (store.external !== '' && store.replicas > 0)
    found.push({
      en: `store.external is set, but store.replicas is ${store.replicas}: set store.replicas to 0 to use that etcd cluster`,
      zh: `设置了 store.external，但 store.replicas 是 ${store.replicas}：要使用那个 etcd 集群，请把 store.replicas 设为 0`,
    });
  if (services['database-failover'].replicas > 1 && store.external === '' && store.replicas === 0)
    found.push({
      en:
        'services.database-failover.replicas is 2, but without a store both instances would be active: ' +
        'set it to 1, or store.replicas to 3',
      zh: `services.database-failover.replicas 是 2，但没有存储时两个实例都会处于活跃状态：请把它设为 1，或把 store.replicas 设为 3`,
    });
  if (orderShards === 1) return found;
  if (services.coordinator.replicas > 0)
    found.push({
      en:
        `postgres.orderShards is ${orderShards}, but the coordinator supports only one database for orders: ` +
        'set postgres.orderShards to 1, or services.coordinator.replicas to 0',
      zh: `postgres.orderShards 是 ${orderShards}，但协调者只支持一个订单数据库：请把 postgres.orderShards 设为 1，或把 services.coordinator.replicas 设为 0`,
    });
  if (services.monolith.replicas > 0 && !split)
    found.push({
      en:
        `postgres.orderShards is ${orderShards}, but postgres.split is false, and a shared database has no shards: ` +
        'set postgres.split to true, or postgres.orderShards to 1',
      zh: `postgres.orderShards 是 ${orderShards}，但 postgres.split 是 false，而共用的数据库没有分片：请把 postgres.split 设为 true，或把 postgres.orderShards 设为 1`,
    });
  return found;
}
