import { z } from 'zod';
import {
  failoverModes,
  synchronousModes,
  type FailoverMode,
  type SynchronousMode,
} from '#contract/choices.js';
import type { DatabaseConfig, DatabaseMember } from '#database/config.js';
import { readDatabaseConfig } from '#service-kit/config/database-config.js';
import { members, patienceVariables } from '#service-kit/config/environment-values.js';
import { checked, declareVariables } from '#service-kit/config/read-variables.js';
import { readOwnStoreAccess } from '#service-kit/config/store-config.js';
import type { StoreAccess } from '#service-kit/store/store-access.js';

export interface DatabaseFailoverConfig {
  /** File with the epoch and its primary, which the database failover writes. */
  readonly recordPath: string;
  /** The launcher's `evolve.json`. While it has a run, only the launcher may change a mode. */
  readonly evolveRecordPath?: string | undefined;
  /**
   * Addresses at which replicas reach each member as the primary; empty if they are the members' own
   * addresses.
   */
  readonly replicationMembers: readonly DatabaseMember[];
  /** Replaces the recorded mode after each start. Undefined under the launcher, which sets the mode of each cluster. */
  readonly synchronous?: SynchronousMode | undefined;
  readonly failover: FailoverMode;
  /** Factor from 1 to 3 for the primary's lease of 2.5 s, and for the timeouts derived from it. */
  readonly patience: number;
  /**
   * Factor from 1 to 10 for the lease of the active instance in the store, on nodes that other programs can saturate.
   * Above 1, a silent primary also gets more time after signs of an overload. Default: 1.
   */
  readonly nodePatience?: number;
  /** Unsafe, for experiments: the lease ends by the primary's wall clock. */
  readonly hasWallClockLease?: boolean;
}

export abstract class FailoverConfig {
  /** Its members are the servers of all clusters. */
  abstract readonly database: DatabaseConfig;
  abstract readonly databaseFailover: DatabaseFailoverConfig;
  /** Undefined at the stages without a replicated store. */
  abstract readonly store?: StoreAccess | undefined;
}

const readVariables = declareVariables({
  ...patienceVariables,
  TRISTATE_CLUSTER_RECORD: z.string('is missing: the database failover cannot keep its record').min(1),
  TRISTATE_EVOLVE_RECORD: z.string().min(1).optional(),
  TRISTATE_REPLICATION_MEMBERS: members.default([]),
  TRISTATE_DATABASE_SYNCHRONOUS: z.enum(synchronousModes).optional(),
  TRISTATE_DATABASE_FAILOVER: z.enum(failoverModes).default('hot'),
  TRISTATE_DATABASE_LEASE: z.enum(['monotonic', 'wall-clock']).default('monotonic'),
});

export const readFailoverConfig = (): FailoverConfig =>
  checked(() => {
    const env = readVariables();
    const { database } = readDatabaseConfig({});
    if (database === undefined || database.members.length === 0)
      throw new Error('TRISTATE_DATABASE_MEMBERS is missing: there is no cluster to watch');
    const databaseFailover = {
      recordPath: env.TRISTATE_CLUSTER_RECORD,
      evolveRecordPath: env.TRISTATE_EVOLVE_RECORD,
      replicationMembers: env.TRISTATE_REPLICATION_MEMBERS,
      synchronous: env.TRISTATE_DATABASE_SYNCHRONOUS,
      failover: env.TRISTATE_DATABASE_FAILOVER,
      hasWallClockLease: env.TRISTATE_DATABASE_LEASE === 'wall-clock',
      patience: env.TRISTATE_DATABASE_PATIENCE,
      nodePatience: env.TRISTATE_NODE_PATIENCE,
    };
    return { database, databaseFailover, store: readOwnStoreAccess() };
  });
