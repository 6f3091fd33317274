import type { SynchronousMode } from '#contract/choices.js';
import type { Position } from './position.js';
import type { Sql, Statement } from './sql.js';

/** The servers of the cluster, from the view of this process. */
export interface Members {
  /** The latest epoch that any server has reported; 0 for a single server that was never promoted. */
  readonly epoch: number;
  /** Grows whenever this process has found the primary unavailable, also without a failover. */
  readonly outages?: number;
  /** Synchronous mode in force, which the database failover writes beside the lease. */
  readonly synchronous: SynchronousMode;
  /** No failover can lose a transaction of this epoch whose id is below this one. Absent for external servers. */
  readonly confirmedXid?: number | undefined;
  /** Readable replicas: up, in the current epoch, and within the maximum lag. */
  replicas(): readonly Replica[];
  /** Undefined while no server accepts writes. */
  primaryName(): string | undefined;
  /**
   * The position at which the log of an ended epoch was cut off. Later writes of that epoch are lost.
   * Undefined for the current epoch, and if the end is unknown.
   */
  endOf(epoch: number): bigint | undefined;
  /**
   * True if a synchronous failover has ended this epoch, so that every acknowledged commit lies before `endOf(epoch)`.
   * Absent for external servers, whose failovers the shop does not know.
   */
  wasKeptWhole?(epoch: number): boolean;
  /**
   * True if a restore has returned to data from before this epoch. The present log then has no write of this epoch, whatever
   * its position. Absent for external servers.
   */
  wasReplaced?(epoch: number): boolean;
  /** The listener runs before this process sends the first statement of the new epoch. */
  onEpoch(listener: (epoch: number) => void): void;
}

/** A server that replays the primary's log. */
export interface Replica extends Sql {
  readonly name: string;
  /** Last known lag. */
  readonly lagMs: number;
  /** Upper bound of the current lag: the replica shows all earlier commits. Infinity if nothing is known. */
  maxLagMs(): number;
  /** Last known replayed position. */
  readonly replayed: Position;
  /**
   * Reads rows, and the replayed position before and after. The rows show all writes up to `before`, and none
   * after `after`.
   *
   * @param needed `before` may then be an older position, if it is at least this one. That saves a statement.
   */
  runPositioned<Row>(
    statement: Statement<Row>,
    values: readonly unknown[],
    needed?: Position,
  ): Promise<PositionedRows<Row>>;
  /**
   * Resolves to true as soon as the replica has replayed `position`, and to false after `waitMs` or if the
   * replica is lost.
   */
  reaches(position: Position, waitMs: number): Promise<boolean>;
}

export interface PositionedRows<Row> {
  readonly rows: Row[];
  readonly before: Position;
  readonly after: Position;
}
