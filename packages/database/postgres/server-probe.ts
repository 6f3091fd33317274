import pg from 'pg';
import { LeaseWatch } from '#protocols/failover/lease-watch.js';
import type { DatabaseMember } from '../config.js';
import { newClient } from './connect.js';
import { connectionOptions } from './connection-options.js';
import { LongWaitCheck } from './long-waits.js';
import { parseLsn } from './position.js';
import { destroySocket } from './server-pool.js';
import type { Lease, ProbedPosition, ServerStatus } from './server-status.js';
import { sqlState } from './sql-state.js';

/** Timeout of a probe. The next one uses a new connection. */
const minAnswerTimeoutMs = 2_000;
/**
 * A primary with a long lease may be silent for this share of the lease instead. Otherwise all processes would log in
 * again after a short stall, just when the server has a backlog.
 */
const silentShareOfLease = 0.6;
/**
 * Timeout for a new connection. It doubles after each timeout: an overloaded server would otherwise spend its
 * time on abandoned connections.
 */
const connectTimeoutMs = { first: 1_000, max: 8_000 };
/**
 * Probes are frequent while no server accepts writes, which would prolong an overload. So the interval between two
 * attempts is at least this multiple of the first attempt's duration, up to `maxRestMs`.
 */
const restFactor = 10;
/** The limit for queries is below the regular interval, on which the lease depends. */
const maxRestMs = { query: 150, failedConnection: 1_000 };
const undefinedTable = '42P01';
/** Positions of a primary that are remembered: about two minutes. A replica with a larger lag has no known bound. */
const maxPositions = 512;

interface ServerProbeRow {
  in_recovery: boolean;
  lsn: string;
  clock_ms: number;
  epoch: number | null;
  primary_name: string;
  left_ms: number;
  renewed_at_ms: number;
  synchronous: string;
  synchronous_replicas: number;
  /** The whole row, since the table of an earlier release lacks these columns. */
  counted: {
    renewal?: number;
    seen_renewal?: number | null;
    duration_ms?: number;
    confirmed_xid?: string | null;
  } | null;
  /** The last two values are null if the table lacks their columns. */
  began: [epoch: number, beganAt: string, isLossless: boolean | null, isRestore: boolean | null][] | null;
}

const probeText = `
  SELECT pg_is_in_recovery() AS in_recovery,
         (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END)::text AS lsn,
         (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS clock_ms,
         lease.epoch, lease.primary_name, lease.synchronous, lease.synchronous_replicas,
         (extract(epoch FROM lease.expires_at - clock_timestamp()) * 1000)::float8 AS left_ms,
         (extract(epoch FROM lease.renewed_at) * 1000)::float8 AS renewed_at_ms, to_jsonb(lease) AS counted,
         (SELECT json_agg(json_build_array(epoch, began_at_lsn::text, to_jsonb(epochs) -> 'is_lossless',
                                           to_jsonb(epochs) -> 'is_restore'))
          FROM epochs WHERE epoch > $1) AS began
  FROM (SELECT) AS here LEFT JOIN lease ON true`;

/**
 * The position at which each epoch began, where the log of the epoch before was cut off. `isLossless` is true if
 * that cut has removed no acknowledged commit. `isRestore` is true if a restore has begun the epoch.
 */
export type EpochStarts = readonly (readonly [
  epoch: number,
  beganAt: bigint,
  isLossless?: boolean,
  isRestore?: boolean,
])[];

export interface ServerProbeParts {
  readonly member: DatabaseMember;
  /** Connection to the database `cluster` on this server. */
  readonly connectionString: string;
  readonly applicationName: string;
  /** The server reports the starts of later epochs only. */
  readonly knownEpoch: () => number;
  readonly heard: (status: ServerStatus, starts: EpochStarts) => void;
  /** The connection broke, or cannot be opened. `refused`: the server is down, or rejects connections. */
  readonly lost: (why: 'silent' | 'refused') => void;
}

/** Probes one server at regular intervals. It has a connection of its own, so that no statement delays it. */
export class ServerProbe {
  private client: pg.Client | undefined;
  private askedAtMs: number | undefined;
  private isConnected = false;
  private connectTimeoutMs = connectTimeoutMs.first;
  private answerTimeoutMs = minAnswerTimeoutMs;
  private closed = false;
  private restsUntilMs = Number.NEGATIVE_INFINITY;
  private readonly watch = new LeaseWatch();
  private readonly longWaits = new LongWaitCheck();
  private readonly positions: ProbedPosition[] = [];
  private latestLease: Lease | undefined;

  constructor(private readonly parts: ServerProbeParts) {}

  /** Sends a probe, unless a probe is in flight, or the previous attempt was slow and recent. */
  beat(): void {
    if (this.closed || performance.now() < this.restsUntilMs) return;
    if (this.client === undefined) {
      void this.connect();
      return;
    }
    if (!this.isConnected) return;
    if (this.askedAtMs === undefined) void this.ask(this.client);
    else if (performance.now() - this.askedAtMs > this.answerTimeoutMs)
      this.giveUp(this.client, this.askedAtMs);
  }

  close(): void {
    this.closed = true;
    if (this.client !== undefined) destroySocket(this.client);
    this.client = undefined;
  }

  private async connect(): Promise<void> {
    const { connectionString, applicationName } = this.parts;
    const client = newClient({
      ...connectionOptions(connectionString),
      application_name: applicationName,
      connectionTimeoutMillis: this.connectTimeoutMs,
      keepAlive: true,
      isObserver: true,
    });
    this.client = client;
    this.isConnected = false;
    this.askedAtMs = undefined;
    client.on('error', () => this.drop(client, 'silent'));
    client.on('end', () => this.drop(client, 'silent'));
    const startedAtMs = performance.now();
    try {
      await client.connect();
    } catch (error) {
      this.rest(startedAtMs, maxRestMs.failedConnection);
      if (isTimeout(error)) this.connectTimeoutMs = Math.min(2 * this.connectTimeoutMs, connectTimeoutMs.max);
      this.drop(client, isRefusal(error) ? 'refused' : 'silent');
      return;
    }
    this.connectTimeoutMs = connectTimeoutMs.first;
    if (this.client !== client) return;
    this.isConnected = true;
    await this.ask(client);
  }

  private async ask(client: pg.Client): Promise<void> {
    const sentAtMs = performance.now();
    this.askedAtMs = sentAtMs;
    try {
      const { rows } = await client.query<ServerProbeRow>({
        name: 'pulse',
        text: probeText,
        values: [this.parts.knownEpoch()],
      });
      if (this.client !== client) return;
      this.rest(sentAtMs, maxRestMs.query);
      const [row] = rows;
      if (row !== undefined) this.reportStatus(row, sentAtMs);
      if (row?.in_recovery === false && row.epoch !== null && row.synchronous !== 'none')
        await this.longWaits.runIfDue(client);
    } catch (error) {
      if (this.client !== client) return;
      // A server that responds with an error may, for example, have no lease yet.
      if (error instanceof pg.DatabaseError && error.code === undefinedTable) this.watch.saw(0, sentAtMs);
      if (error instanceof pg.DatabaseError) this.parts.lost('refused');
      else this.drop(client, 'silent');
    }
    if (this.client === client) this.askedAtMs = undefined;
  }

  private rest(startedAtMs: number, maxMs: number): void {
    this.restsUntilMs = startedAtMs + Math.min(maxMs, restFactor * (performance.now() - startedAtMs));
  }

  /** The response may have arrived while this process was busy. It is read before this callback runs. */
  private giveUp(client: pg.Client, askedAtMs: number): void {
    setImmediate(() => {
      if (this.askedAtMs === askedAtMs) this.drop(client, 'silent');
    });
  }

  private reportStatus(row: ServerProbeRow, sentAtMs: number): void {
    const { member, heard } = this.parts;
    const { positions } = this;
    const { clock_ms: clockMs, in_recovery: inRecovery } = row;
    const lease = this.leaseOf(row, sentAtMs);
    const lsn = parseLsn(row.lsn);
    if (inRecovery || lease?.epoch !== this.latestLease?.epoch) positions.length = 0;
    if (!inRecovery && positions.push({ lsn, sentAtMs }) > maxPositions) positions.shift();
    this.latestLease = lease;
    const leaseMs = inRecovery ? 0 : (row.counted?.duration_ms ?? 0);
    this.answerTimeoutMs = Math.max(minAnswerTimeoutMs, silentShareOfLease * leaseMs);
    const starts = (row.began ?? []).map(
      ([epoch, beganAt, isLossless, isRestore]) =>
        [epoch, parseLsn(beganAt), isLossless === true, isRestore === true] as const,
    );
    heard({ member: member.name, sentAtMs, clockMs, inRecovery, lsn, lease, positions }, starts);
  }

  /** A lease without `seen_renewal` ends by the server's wall clock, which the lesson on clocks needs. */
  private leaseOf(row: ServerProbeRow, sentAtMs: number): Lease | undefined {
    const { epoch, renewed_at_ms: renewedAtMs } = row;
    const { renewal = 0, seen_renewal: seenRenewal = null, duration_ms: durationMs = 0 } = row.counted ?? {};
    this.watch.saw(renewal, sentAtMs);
    if (epoch === null) return undefined;
    const confirmedXid = row.counted?.confirmed_xid ?? null;
    const leftMs =
      seenRenewal === null
        ? row.left_ms
        : this.watch.endOf({ epoch, renewal, seenRenewal, durationMs }) - sentAtMs;
    return {
      epoch,
      primaryName: row.primary_name,
      leftMs,
      renewal,
      renewedAtMs,
      synchronous: row.synchronous,
      synchronousReplicas: row.synchronous_replicas,
      ...(confirmedXid !== null && { confirmedXid: Number(confirmedXid) }),
    };
  }

  private drop(client: pg.Client, why: 'silent' | 'refused'): void {
    if (this.client !== client) return;
    this.client = undefined;
    const wasConnected = this.isConnected;
    this.isConnected = false;
    destroySocket(client);
    this.parts.lost(why);
    if (!wasConnected) return;
    // A new connection shows at once whether the server is up.
    this.restsUntilMs = Number.NEGATIVE_INFINITY;
    setImmediate(() => this.beat());
  }
}

/** True if the server refused the connection. A full or silent server proves nothing. */
function isRefusal(error: unknown): boolean {
  if (error instanceof pg.DatabaseError) return error.code !== sqlState.tooManyConnections;
  return !isTimeout(error);
}

export function isTimeout(error: unknown): boolean {
  return error instanceof Error && /timeout|ETIMEDOUT/.test(error.message);
}
