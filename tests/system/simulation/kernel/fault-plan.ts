import type { FaultAction } from '#protocols/commit/failpoints.js';

/**
 * Fault with one effect, at the `pass`-th time that its failpoint is reached. `forMs`: duration of the
 * downtime or the delay.
 */
export interface PlannedFault {
  readonly point: number;
  readonly pass: number;
  readonly action: FaultAction;
  readonly forMs: number;
}

/**
 * Fault at a point in time. `process` is an index modulo the number of processes. `sides` has one bit for
 * each process, and divides them into the two sides of a partition.
 */
export interface Incident {
  readonly kind: 'crash' | 'pause' | 'partition';
  readonly atMs: number;
  readonly process: number;
  readonly sides: number;
  readonly forMs: number;
}

export interface NetworkFaults {
  readonly lossChance: number;
  readonly repeatChance: number;
  readonly lateChance: number;
  /** Maximal delay of a late or repeated message. */
  readonly latestMs: number;
}

/** All faults of one schedule. */
export interface FaultPlan {
  readonly network: NetworkFaults;
  /** Share of database transactions that fail, for example by a deadlock or a lost connection. */
  readonly statementFailureChance: number;
  /** Share of statements that take long, as on a busy server. */
  readonly slowStatementChance: number;
  readonly armed: ReadonlyMap<number, PlannedFault>;
  readonly incidents: readonly Incident[];
}

export const calmNetwork: NetworkFaults = { lossChance: 0, repeatChance: 0, lateChance: 0, latestMs: 10 };

export const noFaults: FaultPlan = {
  network: calmNetwork,
  statementFailureChance: 0,
  slowStatementChance: 0,
  armed: new Map(),
  incidents: [],
};
