import { serverName, type DatabaseConfig } from '../config.js';
import { MemberReplica } from './member-replica.js';
import type { Replica } from './members.js';
import { parseLsn } from './position.js';
import { PoolerRefusal, refusePooler } from './refuse-pooler.js';
import { noLeaseDeadline, ServerPool, type ServerPoolParts } from './server-pool.js';
import type { Statement } from './sql.js';
import { replayedEpoch } from './timelines.js';

const observeMs = 500;

/** The lag of an idle primary's replica is 0, although its last transaction is old. */
const lag: Statement<{ lsn: string; epoch: string | null; lag_ms: number }> = {
  name: 'replica-lag',
  text: `
    SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END)::text AS lsn,
           ${replayedEpoch} AS epoch,
           CASE WHEN NOT pg_is_in_recovery() OR pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn() THEN 0
                ELSE coalesce(extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000, 0)
           END::float8 AS lag_ms`,
};

/**
 * Replicas behind one address, of a server that the shop does not manage: the read-only Service of an operator, or the
 * reader endpoint of a managed database. Each connection may reach another replica. Reads with a position compare that
 * and the epoch of their own connection, so they are correct anyway. No bound of the lag is known, and reads that need one use the
 * primary.
 */
export class ReadEndpoint {
  private readonly pool: ServerPool;
  private readonly replica: MemberReplica;
  private isReadable = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly config: DatabaseConfig,
    parts: Omit<ServerPoolParts, 'server'>,
    /** Epoch of the primary. */
    private readonly epoch: () => number,
  ) {
    const name = serverName(config, 'replica');
    this.pool = new ServerPool({ ...parts, server: name, connectionString: readAddressOf(config) });
    this.replica = new MemberReplica({ name, pool: () => this.pool, epochSql: replayedEpoch });
  }

  replicas(): readonly Replica[] {
    return this.isReadable && this.replica.replayed.epoch === this.epoch() ? [this.replica] : [];
  }

  /** @throws PoolerRefusal */
  async start(): Promise<void> {
    this.timer ??= setTimeout(() => void this.observe(), 0).unref();
    await refusePooler(this.pool, readAddressOf(this.config)).catch((error: unknown) => {
      // Replicas that are down do not prevent the start: reads use the primary.
      if (error instanceof PoolerRefusal) throw error;
    });
  }

  close(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.replica.forget();
    return this.pool.close();
  }

  private async observe(): Promise<void> {
    try {
      const [row] = await this.pool.run(lag, [], noLeaseDeadline);
      this.replica.lagMs = row?.lag_ms ?? 0;
      const epoch = Number(row?.epoch ?? 0);
      // A former primary may serve reads before it has been rewound.
      if (epoch < this.replica.replayed.epoch) this.replica.forget();
      this.replica.learn({ epoch, lsn: parseLsn(row?.lsn ?? '0/0') });
      this.isReadable = this.replica.lagMs <= this.config.maxReplicaLagMs;
    } catch {
      this.isReadable = false;
      this.replica.forget();
    }
    // Closed in the meantime otherwise.
    if (this.timer !== undefined) this.timer = setTimeout(() => void this.observe(), observeMs).unref();
  }
}

function readAddressOf({ connectionString, readAddress }: DatabaseConfig): string {
  const url = new URL(connectionString);
  if (readAddress === undefined) return url.href;
  url.hostname = readAddress.host;
  url.port = String(readAddress.port);
  return url.href;
}
