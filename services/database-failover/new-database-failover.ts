import type { ProcessConfig } from '#service-kit/config/process-config.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import { StoreClient } from '#service-kit/store/store-client.js';
import {
  parseClusterRecord,
  readClusterRecord,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import { ClusterMetrics } from './cluster-metrics.js';
import { ReplicaLags } from './domain/replica-lags.js';
import { Operator } from './operator.js';
import { Member } from './adapters/member.js';
import { StoreLeadership } from './adapters/store-leadership.js';
import { FailoverController } from './failover-controller.js';

export interface DatabaseFailover {
  readonly controller: FailoverController;
  readonly operator: Operator;
  /** Absent without a store: then this is the only instance. */
  readonly leadership: StoreLeadership | undefined;
}

/** How this instance and the others find each other. */
export interface InstanceOptions {
  /** HTTP address of this instance. */
  readonly address: string;
  readonly askOthers: () => Promise<boolean>;
}

/** @throws Error if the configuration has no servers or no path of the record */
export function newDatabaseFailover(
  config: Pick<ProcessConfig, 'database' | 'databaseFailover'> & Partial<Pick<ProcessConfig, 'store'>>,
  metrics: Metrics,
  logger: Logger,
  instance?: InstanceOptions,
): DatabaseFailover {
  const { database, databaseFailover: settings, store } = config;
  if (database === undefined || database.members.length === 0)
    throw new Error('TRISTATE_DATABASE_MEMBERS is missing: there is no cluster to watch');
  if (settings === undefined)
    throw new Error('TRISTATE_CLUSTER_RECORD is missing: the database failover cannot keep its record');
  const { patience } = settings;
  const clockMs = (): number => performance.now();
  // Patience slows down the clock. All decisions stay the same.
  const nowMs = (): number => clockMs() / patience;
  const found = settings.replicationMembers;
  const replication = found.length > 0 ? found : database.members;
  const members = database.members.map(
    (member) => new Member({ member, database, members: replication, nowMs, patience }),
  );
  const names = members.map(({ name }) => name);
  const lags = new ReplicaLags(clockMs, (lag, why) => {
    const who = why === 'removed' ? 'admin' : 'database-failover';
    logger.info(
      { audit: true, who, what: 'replica-lag-ended', detail: { ...lag, why } },
      'replica-lag-ended',
    );
  });
  const counted = new ClusterMetrics(metrics);
  const record = readClusterRecord(settings.recordPath) ?? firstRecord(names[0] ?? '', settings);
  const writeFile = (changed: ClusterRecord): void => writeClusterRecord(settings.recordPath, changed);
  if (store === undefined) writeFile(record);
  const leadership =
    store === undefined || instance === undefined
      ? undefined
      : new StoreLeadership({
          ...instance,
          store: new StoreClient(store, (sentence, { details }) => logger.warn({ details }, sentence)),
          logger,
          began: (latest) => {
            const stored = latest === undefined ? undefined : parseClusterRecord(latest);
            const local = readClusterRecord(settings.recordPath) ?? record;
            // A shop without a store may have run since, and has changed only the file.
            const isStale = stored === undefined || stored.epoch < local.epoch;
            controller.takeOver(isStale ? local : stored);
            if (isStale) void controller.remember({}, 'the store is new').catch(() => undefined);
            else writeFile(stored);
          },
          seen: (latest) => controller.follow(parseClusterRecord(latest)),
        });
  const isActive = (): boolean => leadership?.isActive() ?? true;
  const controller: FailoverController = new FailoverController({
    members,
    record,
    // The file is for the launcher and the servers of this machine. The store decides.
    write: async (changed) => {
      await leadership?.write(JSON.stringify(changed));
      writeFile(changed);
    },
    isActive,
    lags,
    counted,
    nowMs,
    patience,
    logger,
  });
  const operator = new Operator({ controller, lags, members: names, nowMs, patience, logger });
  counted.show(() => operator.show(), isActive);
  return { controller, operator, leadership };
}

function firstRecord(
  primary: string,
  { failover: mode, synchronous }: NonNullable<ProcessConfig['databaseFailover']>,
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
