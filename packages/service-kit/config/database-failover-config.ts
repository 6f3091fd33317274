import type { FailoverMode, SynchronousMode } from '#contract/choices.js';
import type { DatabaseMember } from '#database/config.js';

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
