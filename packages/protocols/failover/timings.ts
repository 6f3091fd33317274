export const timings = {
  /** Duration of the lease of the primary, from the clock reading before the renewal. */
  leaseMs: 2_500,
  renewMs: 250,
  /** Tolerance for clocks of different speed. */
  marginMs: 100,
  /** Maximal age of a response that counts as current. */
  freshMs: 1_000,
  /** Time to wait for a replica that responded recently, if another replica could be promoted. */
  patienceMs: 500,
  /** Time in which a replica must replay its own log, if another replica could be promoted. */
  completeMs: 3_000,
  /** Time in which a primary that responds again must renew its lease. */
  returnMs: 1_500,
  /** Time for which a sign of an overload counts. It is also the limit by which such signs can delay a promotion. */
  overloadMs: 15_000,
  /** Time after the lease until the state is reported as one without a replica to promote. */
  stuckMs: 2_000,
  /** Time without a response after which a promotion continues with another replica. */
  promotionMs: 3_000,
  /** Time that a promotion waits for the other replicas to leave a former primary that still runs. */
  leaveMs: 2_000,
  /** Time that a command waits for a replica that can be promoted. */
  commandMs: 10_000,
  /** Time without a response after which a replica is no longer synchronous. */
  detachedMs: 3_000,
  /** Time until every session of a server has read a changed setting. */
  settleMs: 500,
  /** Time after which a replica that cannot follow the primary is cloned. */
  strayMs: 2_000,
  /** Time after which a replica that runs without progress is cloned. */
  stallMs: 30_000,
  /** Time after which a clone is requested again. */
  cloneMs: 60_000,
} as const;
