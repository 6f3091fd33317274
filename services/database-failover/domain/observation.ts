import type { Seen } from '#protocols/failover/cluster.js';

/** State of a member, with additional data for operators. */
export interface Observation extends Seen {
  readonly replayed: bigint;
  /** Age of its latest visible commit; undefined before the first one. */
  readonly behindMs: number | undefined;
  readonly delayMs: number;
  /** Position at which the log of its latest epoch begins. */
  readonly beganAtLsn: string;
  /** From its tables, latest first. */
  readonly lossyFailovers: readonly LossyFailover[];
}

/** A failover that may have lost acknowledged writes. */
export interface LossyFailover {
  readonly epoch: number;
  readonly primary: string;
  /** ISO 8601. */
  readonly beganAt: string;
}
