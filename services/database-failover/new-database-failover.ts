import { groupByCluster, sharedCluster } from '#contract/database/cluster-names.js';
import type { DatabaseConfig } from '#database/config.js';
import type { DatabaseFailoverConfig, FailoverConfig } from './config.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import {
  parseClusterRecord,
  readClusterRecord,
  recordPathOf,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import { applyConfiguredMode } from './configured-mode.js';
import { ClusterMetrics } from './cluster-metrics.js';
import { ReplicaLags } from './domain/replica-lags.js';
import { Operator } from './operator.js';
import { Member } from './adapters/member.js';
import { StoreLeadership } from './adapters/store-leadership.js';
import { FailoverController } from './failover-controller.js';

/** The parts that keep one cluster running. Each cluster has its own record, lease and epoch. */
export interface WatchedCluster {
  readonly name: string;
  readonly controller: FailoverController;
  readonly operator: Operator;
  /** Continues from the record in the store, or from the file if that is ahead. */
  readonly takeOver: (stored: ClusterRecord | undefined) => void;
}

export interface DatabaseFailover {
  readonly clusters: readonly WatchedCluster[];
  /** Absent without a store: then this is the only instance. */
  readonly leadership: StoreLeadership | undefined;
}

/** How this instance and the others find each other. */
export interface InstanceOptions {
  /** HTTP address of this instance. */
  readonly address: string;
  readonly askOthers: () => Promise<boolean>;
}

export function newDatabaseFailover(
  config: FailoverConfig,
  metrics: Metrics,
  logger: Logger,
  instance?: InstanceOptions,
): DatabaseFailover {
  const { database, databaseFailover: settings, store } = config;
  const membersByCluster = groupByCluster(database.members);
  const named = (cluster: string): WatchedCluster | undefined =>
    clusters.find(({ name }) => name === cluster);
  const leadership =
    store === undefined || instance === undefined
      ? undefined
      : new StoreLeadership({
          ...instance,
          store: new StoreClient(store, (sentence, { details }) => logger.warn({ details }, sentence)),
          logger,
          patience: Math.max(settings.patience, settings.nodePatience ?? 1),
          clusters: [...membersByCluster.keys()],
          began: (latest, cluster) =>
            named(cluster)?.takeOver(latest === undefined ? undefined : parseClusterRecord(latest)),
          seen: (latest, cluster) => named(cluster)?.controller.follow(parseClusterRecord(latest)),
        });
  const counted = new ClusterMetrics(metrics);
  const replicationMembers = groupByCluster(settings.replicationMembers);
  const clusters: WatchedCluster[] = Array.from(membersByCluster, ([name, members]) =>
    watchCluster({
      name,
      database: { ...database, members },
      settings: {
        ...settings,
        recordPath: recordPathOf(settings.recordPath, name),
        replicationMembers: replicationMembers.get(name) ?? members,
      },
      leadership,
      counted,
      logger: name === sharedCluster ? logger : logger.child({ cluster: name }),
    }),
  );
  counted.show(
    () => clusters.map(({ name, operator }) => ({ name, ...operator.show() })),
    () => leadership?.isActive() ?? true,
  );
  return { clusters, leadership };
}

interface ClusterParts {
  readonly name: string;
  /** With the members of this cluster only. */
  readonly database: DatabaseConfig;
  readonly settings: DatabaseFailoverConfig;
  readonly leadership: StoreLeadership | undefined;
  readonly counted: ClusterMetrics;
  readonly logger: Logger;
}

function watchCluster({
  name,
  database,
  settings,
  leadership,
  counted,
  logger,
}: ClusterParts): WatchedCluster {
  const { patience, recordPath, replicationMembers } = settings;
  const clockMs = (): number => performance.now();
  // Patience slows down the clock. All decisions stay the same.
  const nowMs = (): number => clockMs() / patience;
  const members = database.members.map(
    (member) =>
      new Member({
        member,
        database,
        members: replicationMembers,
        nowMs,
        patience,
        hasWallClockLease: settings.hasWallClockLease,
      }),
  );
  const names = members.map((member) => member.name);
  const lags = new ReplicaLags(clockMs, (lag, why) => {
    const who = why === 'removed' ? 'admin' : 'database-failover';
    logger.info(
      { audit: true, who, what: 'replica-lag-ended', detail: { ...lag, why } },
      'replica-lag-ended',
    );
  });
  const record = readClusterRecord(recordPath) ?? firstRecord(names[0] ?? '', settings);
  const writeFile = (changed: ClusterRecord): void => writeClusterRecord(recordPath, changed);
  if (leadership === undefined) writeFile(record);
  const controller = new FailoverController({
    members,
    record,
    // The file is for the launcher and the servers of this machine. The store decides.
    write: async (changed) => {
      await leadership?.write(JSON.stringify(changed), name);
      writeFile(changed);
    },
    isActive: () => leadership?.isActive() ?? true,
    lags,
    counted: counted.countersOf(name),
    nowMs,
    patience,
    toleratesOverload: (settings.nodePatience ?? 1) > 1,
    logger,
  });
  if (settings.synchronous !== undefined) void applyConfiguredMode(controller, settings.synchronous, logger);
  const takeOver = (stored: ClusterRecord | undefined): void => {
    const local = readClusterRecord(recordPath) ?? record;
    // A shop without a store may have run since, and has changed only the file.
    const isStale = stored === undefined || stored.epoch < local.epoch;
    controller.takeOver(isStale ? local : stored);
    if (isStale) void controller.remember({}, 'the store is new').catch(() => undefined);
    else writeFile(stored);
  };
  const operator = new Operator({ controller, lags, members: names, nowMs, patience, logger });
  return { name, controller, operator, takeOver };
}

function firstRecord(
  primary: string,
  { failover: mode, synchronous = 'flush' }: DatabaseFailoverConfig,
): ClusterRecord {
  return {
    epoch: 1,
    primary,
    phase: 'steady',
    mode,
    synchronous,
    synchronousReplicas: [],
    cloneOrders: {},
    history: [],
  };
}
