import type pg from 'pg';
import { Problem } from '#contract/errors/problem.js';
import { serverName, type DatabaseConfig } from '../config.js';
import type { Logger } from 'pino';
import { clusterLabel, type DatabaseMetrics } from '../database-metrics.js';
import type { Members, Replica } from './members.js';
import type { Primary, PrimarySource } from './primary-source.js';
import { ReadEndpoint } from './read-endpoint.js';
import { PoolerRefusal, refusePooler } from './refuse-pooler.js';
import { ServerPool, noLeaseDeadline, type ServerPoolParts } from './server-pool.js';
import { isTimeout, type EpochStarts } from './server-probe.js';
import type { Statement } from './sql.js';
import { endOfEpoch, readTimeline, recordEpoch, type Timeline } from './timelines.js';
import { waitForStart } from './wait-for-start.js';

/** Interval of connection attempts during the start. */
const startPollMs = 500;

/** Interval of the observation, and the time after which a server without a response counts as silent. */
const observeMs = 500;
const silentAfterMs = 1_000;

/** Each ping reads `synchronous_standby_names` again, because a manager such as Patroni changes it at run time. */
const ping: Statement<{ is_synchronous: boolean }> = {
  name: 'ping',
  text: `SELECT current_setting('synchronous_standby_names') <> '' AS is_synchronous`,
};

/**
 * A server without the database failover: the only one, or the address of a primary that another program manages. All
 * connections of a pool lead to one timeline. The first connection to a later one begins a new epoch with a new pool, so
 * no statement that was meant for one epoch runs in another.
 */
export class StandAloneServer implements PrimarySource, Members {
  readonly members = this;
  outages = 0;
  /**
   * `flush` if another program has set up synchronous replication of any kind. The replicas are not assumed to have
   * applied a commit, so strong reads use the primary.
   */
  synchronous: 'none' | 'flush' = 'none';
  private readonly poolParts: ServerPoolParts;
  private readonly listeners: ((epoch: number) => void)[] = [];
  private primary: Primary;
  /** Undefined before the first connection. */
  private timeline: Timeline | undefined;
  private starts: EpochStarts = [];
  private isClosed = false;
  private readonly reads: ReadEndpoint | undefined;
  private observing: NodeJS.Timeout | undefined;

  constructor(
    private readonly config: DatabaseConfig,
    private readonly applicationName: string,
    private readonly metrics: DatabaseMetrics,
    private readonly logger: Logger,
  ) {
    const { connectionString, poolSize: size } = config;
    const name = serverName(config, 'postgres');
    this.poolParts = { server: name, connectionString, size, applicationName, metrics, logger };
    this.reads = config.readAddress && new ReadEndpoint(config, this.poolParts, () => this.epoch);
    this.primary = { name, epoch: 0, pool: this.newPool(), leaseDeadline: noLeaseDeadline, connectionString };
  }

  get epoch(): number {
    return this.primary.epoch;
  }

  replicas(): readonly Replica[] {
    return this.reads?.replicas() ?? [];
  }

  primaryName(): string {
    return this.primary.name;
  }

  endOf(epoch: number): bigint | undefined {
    return endOfEpoch(this.starts, epoch);
  }

  onEpoch(listener: (epoch: number) => void): void {
    this.listeners.push(listener);
  }

  current(): Primary {
    return this.primary;
  }

  refusal(): undefined {
    return undefined;
  }

  async start(): Promise<void> {
    this.observing ??= setTimeout(() => void this.observe(), observeMs).unref();
    await waitForStart(() => this.whyUnusable(), this.logger, { pollMs: startPollMs });
    await this.reads?.start();
  }

  async ping(): Promise<void> {
    if (this.replicas().length === 0) await this.pingPrimary();
  }

  openDatabase(config: DatabaseConfig): StandAloneServer {
    return new StandAloneServer(config, this.applicationName, this.metrics, this.logger);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.observing);
    this.observing = undefined;
    await Promise.all([this.primary.pool.close(), this.reads?.close()]);
  }

  private newPool(): ServerPool {
    const pool: ServerPool = new ServerPool({
      ...this.poolParts,
      admit: (client) => this.admit(client, pool),
    });
    return pool;
  }

  /** @throws Problem `no-primary` unless the connection leads to the primary of the pool's epoch */
  private async admit(client: pg.ClientBase, pool: ServerPool): Promise<void> {
    const timeline = await readTimeline(client);
    if (timeline !== undefined && this.isNew(timeline)) {
      // Only sessions that read from replicas have positions.
      const starts = this.reads === undefined ? [] : await recordEpoch(client, timeline.epoch);
      // Another connection may have been faster.
      if (this.isNew(timeline) && !this.isClosed) this.enter(timeline, starts);
    }
    if (pool !== this.primary.pool) throw new Problem('no-primary');
  }

  /** @throws Problem `no-primary` for a primary that has been replaced, and does not know it yet */
  private isNew({ system, epoch }: Timeline): boolean {
    if (system !== this.timeline?.system) return true;
    if (epoch < this.epoch)
      throw new Problem('no-primary', 'The address leads to a former primary. Nothing was written.');
    return epoch > this.epoch;
  }

  private enter(timeline: Timeline, starts: EpochStarts): void {
    const { epoch } = timeline;
    const before = this.primary;
    const isFirst = this.timeline === undefined;
    this.timeline = timeline;
    this.starts = starts;
    if (epoch === before.epoch) return;
    this.logger.info({ epoch, before: before.epoch }, 'the database is in a new epoch');
    this.metrics.databaseEpoch.set(clusterLabel(this.config), epoch);
    this.primary = { ...before, epoch, pool: isFirst ? before.pool : this.newPool() };
    if (!isFirst) before.pool.destroy('no-primary');
    for (const listener of this.listeners) listener(epoch);
  }

  private async pingPrimary(): Promise<void> {
    const [row] = await this.primary.pool.run(ping, [], noLeaseDeadline);
    this.synchronous = row?.is_synchronous === true ? 'flush' : 'none';
  }

  /** @throws PoolerRefusal, since waiting does not help against it */
  private async whyUnusable(): Promise<string | undefined> {
    try {
      await refusePooler(this.primary.pool, this.primary.connectionString);
      await this.pingPrimary();
      return undefined;
    } catch (error) {
      if (error instanceof PoolerRefusal || !(error instanceof Error)) throw error;
      return error.cause instanceof Error ? `${error.message} (${error.cause.message})` : error.message;
    }
  }

  /** Tells the topology whether the server responds. The members of a cluster have a monitor for this. */
  private async observe(): Promise<void> {
    const { traffic } = this.metrics;
    const { name } = this.primary;
    const silence = setTimeout(() => traffic.noteServer(name, 'silent'), silentAfterMs);
    try {
      await this.pingPrimary();
      traffic.noteServer(name, 'responding');
    } catch (error) {
      this.outages += 1;
      traffic.noteServer(name, error instanceof Error && isTimeout(error.cause) ? 'silent' : 'down');
    }
    clearTimeout(silence);
    // Closed in the meantime otherwise.
    if (this.observing !== undefined)
      this.observing = setTimeout(() => void this.observe(), observeMs).unref();
  }
}
