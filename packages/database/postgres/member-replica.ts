import type { PositionedRows, Replica } from './members.js';
import { isAtLeast, later, parseLsn, startPosition, type Position } from './position.js';
import { clusterDatabase } from './replication-names.js';
import { maxLagMs, type ServerStatus } from './server-status.js';
import { noLeaseDeadline, type ServerPool } from './server-pool.js';
import type { Statement } from './sql.js';

/** Interval of the queries for a replica's position while a read waits. */
const pollMs = 3;
/** Minimum timeout of one query, even if the caller has less time left. */
const minWaitMs = 25;

const clusterEpoch = `shobj_description((SELECT oid FROM pg_database WHERE datname = '${clusterDatabase}'), 'pg_database')`;

/** A server that was promoted in the meantime reports its flushed position. It shows no later writes. */
const positionWith = (epoch: string): Statement<{ lsn: string; epoch: string | null }> => ({
  name: 'replayed',
  text: `
    SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END)::text AS lsn,
           ${epoch} AS epoch`,
});

interface Waiter {
  readonly position: Position;
  readonly settle: (reached: boolean) => void;
}

export interface MemberReplicaParts {
  readonly name: string;
  readonly pool: () => ServerPool;
  /** SQL for the epoch of the server. Default: the one that the database failover writes. */
  readonly epochSql?: string;
}

/** One server in the role of a replica. The cluster monitor decides whether it is one. */
export class MemberReplica implements Replica {
  readonly name: string;
  lagMs = 0;
  /** Last known status of the replica and of the primary. */
  heard: { readonly replica: ServerStatus; readonly primary: ServerStatus | undefined } | undefined;
  replayed: Position = startPosition;
  private readonly waiters = new Set<Waiter>();
  private readonly where: ReturnType<typeof positionWith>;
  private isPolling = false;
  /**
   * Number of times that the server was lost. An earlier position says nothing about its state after that.
   */
  private life = 0;

  constructor(private readonly parts: MemberReplicaParts) {
    this.name = parts.name;
    this.where = positionWith(parts.epochSql ?? clusterEpoch);
  }

  maxLagMs(): number {
    const { heard } = this;
    return heard === undefined ? Infinity : maxLagMs(heard.replica, heard.primary, performance.now());
  }

  /** Positions only increase until the server is lost. */
  learn(position: Position): void {
    this.replayed = later(this.replayed, position);
    this.settleReached();
  }

  /** After a restart, the server may show less than before. */
  forget(): void {
    this.life += 1;
    this.replayed = startPosition;
    this.settleAll(false);
  }

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return this.parts.pool().run(statement, values, noLeaseDeadline);
  }

  async runPositioned<Row>(
    statement: Statement<Row>,
    values: readonly unknown[],
    needed?: Position,
    pool = this.parts.pool(),
  ): Promise<PositionedRows<Row>> {
    const { life } = this;
    const { epoch } = this.replayed;
    // A restart ends all connections, so a position that a connection has reported stays valid for it.
    const { before, rows, after } = await pool.between(this.where, statement, values, (last) => {
      const reported = toPosition(last, epoch);
      return reported.epoch === needed?.epoch && reported.lsn >= needed.lsn;
    });
    const positions = { before: toPosition(before, epoch), after: toPosition(after, epoch) };
    if (this.life === life) this.learn(positions.after);
    return { rows, ...positions };
  }

  reaches(position: Position, waitMs: number): Promise<boolean> {
    if (isAtLeast(this.replayed, position)) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiter: Waiter = {
        position,
        settle: (reached) => {
          clearTimeout(timer);
          this.waiters.delete(waiter);
          resolve(reached);
        },
      };
      const timer = setTimeout(() => waiter.settle(false), Math.max(waitMs, minWaitMs));
      this.waiters.add(waiter);
      void this.poll();
    });
  }

  private async poll(): Promise<void> {
    if (this.isPolling) return;
    this.isPolling = true;
    while (this.waiters.size > 0) {
      const { life } = this;
      const { epoch } = this.replayed;
      try {
        const rows = await this.parts.pool().run(this.where, [], noLeaseDeadline);
        if (this.life === life) this.learn(toPosition(rows, epoch));
      } catch {
        this.settleAll(false);
      }
      if (this.waiters.size > 0) await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
    this.isPolling = false;
  }

  private settleReached(): void {
    for (const waiter of this.waiters) {
      if (isAtLeast(this.replayed, waiter.position)) waiter.settle(true);
    }
  }

  private settleAll(reached: boolean): void {
    for (const waiter of this.waiters) waiter.settle(reached);
  }
}

/**
 * Every database of a server can read the epoch, so that position and epoch are consistent.
 *
 * @param lastEpoch last known epoch of the server, used where the epoch is not stored
 */
function toPosition(rows: readonly { lsn: string; epoch: string | null }[], lastEpoch: number): Position {
  const { lsn, epoch } = rows[0] ?? { lsn: '0/0', epoch: null };
  return { epoch: epoch === null ? lastEpoch : Number(epoch), lsn: parseLsn(lsn) };
}
