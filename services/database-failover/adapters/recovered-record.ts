import type { DatabaseFailoverConfig, FailoverConfig } from '../config.js';
import type { Logger } from '#service-kit/logging/logger.js';
import type { SynchronousMode } from '#contract/choices.js';
import { groupByCluster } from '#contract/database/cluster-names.js';
import type { DatabaseConfig } from '#database/config.js';
import { readClusterRecord, recordPathOf, writeClusterRecord } from '#database/postgres/cluster-record.js';
import { assumeSet } from '#protocols/failover/protection.js';
import { MemberLink } from './member-link.js';

const timeoutMs = 3_000;
const latestEpoch = `
  SELECT epoch, primary_name AS primary, (SELECT synchronous FROM lease) FROM epochs ORDER BY epoch DESC LIMIT 1`;

interface Epoch {
  readonly epoch: number;
  readonly primary: string;
  /** The mode under which the latest writes were acknowledged. Null before the first lease. */
  readonly synchronous: SynchronousMode | null;
}

/**
 * Restores each missing record, for example of a new pod, from the latest epoch in the tables of the servers. If
 * no server has an epoch, the cluster is new, and there is nothing to restore.
 */
export async function recoverRecords(
  { database, databaseFailover }: FailoverConfig,
  logger: Logger,
): Promise<void> {
  await Promise.all(
    Array.from(groupByCluster(database.members), ([cluster, members]) => {
      const recordPath = recordPathOf(databaseFailover.recordPath, cluster);
      return recoverRecord({ ...database, members }, { ...databaseFailover, recordPath }, logger);
    }),
  );
}

async function recoverRecord(
  database: DatabaseConfig,
  { recordPath, failover: mode, synchronous: configured = 'flush' }: DatabaseFailoverConfig,
  logger: Logger,
): Promise<void> {
  if (readClusterRecord(recordPath) !== undefined) return;
  const told = await Promise.all(
    database.members.map(async (member) => {
      const link = new MemberLink({ member, database, applicationName: 'failover-recovery' });
      try {
        return (await link.ask<Epoch>(latestEpoch, [], timeoutMs))[0];
      } catch {
        // The server is down, or has no such table yet.
        return undefined;
      } finally {
        link.close();
      }
    }),
  );
  const latest = told.reduce(
    (best, next) => ((next?.epoch ?? 0) > (best?.epoch ?? 0) ? next : best),
    undefined,
  );
  if (latest === undefined) return;
  const synchronous = latest.synchronous ?? configured;
  const names = database.members.map(({ name }) => name);
  writeClusterRecord(recordPath, {
    epoch: latest.epoch,
    primary: latest.primary,
    phase: 'steady',
    mode,
    synchronous,
    synchronousReplicas: assumeSet(synchronous, names, latest.primary),
    cloneOrders: {},
    history: [],
  });
  logger.warn(latest, 'restored the missing record from the tables of the servers');
}
