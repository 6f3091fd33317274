/** State of a primary with its replicas, and the actions of the database failover. */

export type SynchronousMode = 'none' | 'flush' | 'remote_apply';

/** State that survives a crash of the database failover. It is written before each action. */
export interface Memory {
  /** Number of promotions, from 1. */
  readonly epoch: number;
  readonly primary: string;
  readonly phase: 'steady' | 'failing-over' | 'stuck';
  /** hot: promotes automatically. cold: only by command. */
  readonly mode: 'hot' | 'cold';
  readonly synchronous: SynchronousMode;
  /**
   * The servers that must all respond before a promotion, since only together they are certain to have every write
   * that was acknowledged in a synchronous mode. `Protection` in protection.ts names the four situations of this list.
   */
  readonly synchronousReplicas: readonly string[];
  readonly cloneOrders: Readonly<Record<string, number>>;
  /** Equals `epoch` while a promotion is in progress that is certain to lose no acknowledged write. */
  readonly losslessEpoch?: number | undefined;
  /**
   * For each member that a forced promotion has passed over, the number of the clone order with which the member must
   * set its data aside. That data may have the only copy of acknowledged writes.
   */
  readonly setAsideOrders?: Readonly<Record<string, number>> | undefined;
}

/** Latest response of a member. */
export interface Seen {
  readonly name: string;
  /** Monotonic time at which the request was sent. All values were current later than that. */
  readonly askedAtMs: number;
  /** A replica is always in recovery. A member that is not is a primary, validly or not. */
  readonly recovering: boolean;
  /** Latest timeline of its log. Positions are comparable only within one timeline. */
  readonly timeline: number;
  /** Primary: end of its log on disk. Replica: end of the received or replayed log. */
  readonly lsn: bigint;
  /** Position up to which its log is readable. Default: `lsn`. */
  readonly replayed?: bigint;
  /** Configured delay of its replay. Default: 0. */
  readonly delayMs?: number;
  /**
   * Whether a replica has replayed its own log since its start. Until then, it may have more than it reports.
   */
  readonly complete: boolean;
  /** Member from which a replica streams. */
  readonly follows: string | undefined;
  readonly streaming: boolean;
  /** Latest epoch in its tables; 0 if there is none. */
  readonly epoch: number;
  /** Primary of that epoch. */
  readonly epochPrimary?: string;
  /** New sessions are read-only, because the failover has demoted the member. */
  readonly readOnly: boolean;
  /**
   * True if the member's open sessions respond, but the member has accepted no new connection for seconds. Its
   * postmaster may be stopped, in which case neither a promotion nor a changed setting takes effect.
   */
  readonly refusesConnections?: boolean;
  /** A replica reports only `names` and `applies`, which take effect at its promotion. */
  readonly sending: Sending;
}

export interface Sending {
  /** Replicas of which one must confirm each commit. Empty until the server is certain to enforce that. */
  readonly names: readonly string[];
  /** Whether the commit must also be visible on the replica. */
  readonly applies: boolean;
  /** Streaming replicas with a recent response, and the position up to which they have the log on disk. */
  readonly attached: readonly { readonly name: string; readonly flushed: bigint }[];
  /** Members with a replication slot, for which the primary keeps the log. */
  readonly keepsFor: readonly string[];
  /** Oldest position in the log that is still available. May be 0 while every replica is connected. */
  readonly oldest: bigint;
  /** End of each earlier timeline in its history. */
  readonly ends: readonly { readonly timeline: number; readonly lsn: bigint }[];
}

export const noSending: Sending = {
  names: [],
  applies: false,
  attached: [],
  keepsFor: [],
  oldest: 0n,
  ends: [],
};

/**
 * Action on a member. Each one can be repeated, and its result is visible in the next response of the member.
 */
export type Action =
  /**
   * The new timeline gets the number of the epoch. By default PostgreSQL takes the next number that it knows.
   * Two replicas that do not know each other's promotion would then use the same number for different logs.
   */
  | { readonly type: 'promote'; readonly member: string; readonly epoch: number; readonly timeline: number }
  /** The member accepts writes, has its epoch in its tables, and keeps the log for all other members. */
  | {
      readonly type: 'open';
      readonly member: string;
      readonly epoch: number;
      /** True if the member is certain to have every acknowledged write of the earlier epochs. */
      readonly isLossless?: boolean;
    }
  | {
      readonly type: 'synchronize';
      readonly member: string;
      readonly names: readonly string[];
      readonly applies: boolean;
    }
  | { readonly type: 'follow'; readonly member: string; readonly primary: string }
  /** New sessions are read-only, and existing sessions end. */
  | { readonly type: 'make-read-only'; readonly member: string };

/** Compares two positions in the history of the cluster: first by timeline, then by LSN. */
export function compareProgress(one: Seen, other: Seen): number {
  if (one.timeline !== other.timeline) return one.timeline - other.timeline;
  return one.lsn === other.lsn ? 0 : one.lsn > other.lsn ? 1 : -1;
}

/** Whether a replica has log that its primary lacks, or needs log that the primary has removed. */
export function isBeyondHelp(replica: Seen, primary: Seen): boolean {
  if (replica.timeline > primary.timeline) return true;
  if (replica.lsn < primary.sending.oldest) return true;
  if (replica.timeline === primary.timeline)
    return replica.lsn > primary.lsn && primary.askedAtMs > replica.askedAtMs;
  const end = primary.sending.ends.find(({ timeline }) => timeline === replica.timeline);
  return end === undefined || replica.lsn > end.lsn;
}
