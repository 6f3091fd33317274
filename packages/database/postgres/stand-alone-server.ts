import type { DatabaseConfig } from '../config.js';
import type { Logger } from 'pino';
import type { DatabaseMetrics } from '../database-metrics.js';
import { standAlone, type Members } from './members.js';
import type { Primary, PrimarySource } from './primary-source.js';
import { ReadEndpoint } from './read-endpoint.js';
import { PoolerRefusal, refusePooler } from './refuse-pooler.js';
import { ServerPool, noLeaseDeadline } from './server-pool.js';
import { isTimeout } from './server-probe.js';
import { waitForStart } from './wait-for-start.js';

/** Interval of connection attempts during the start. */
const startPollMs = 500;

/** Interval of the observation, and the time after which a server without a response counts as silent. */
const observeMs = 500;
const silentAfterMs = 1_000;

/**
 * A server without the database failover: the only one, or one that somebody else manages. It is always the primary, even
 * while it is unavailable.
 */
export class StandAloneServer implements PrimarySource {
  readonly members: Members;
  private readonly primary: Primary;
  private readonly reads: ReadEndpoint | undefined;
  private observing: NodeJS.Timeout | undefined;

  constructor(
    config: DatabaseConfig,
    private readonly applicationName: string,
    private readonly metrics: DatabaseMetrics,
    private readonly logger: Logger,
  ) {
    const { connectionString, poolSize: size } = config;
    const server = 'postgres';
    const parts = { connectionString, size, applicationName, metrics, logger };
    const reads = config.readAddress === undefined ? undefined : new ReadEndpoint(config, parts);
    this.reads = reads;
    this.members = reads === undefined ? standAlone : { ...standAlone, replicas: () => reads.replicas() };
    this.primary = {
      name: server,
      epoch: 0,
      pool: new ServerPool({ server, ...parts }),
      leaseDeadline: noLeaseDeadline,
      connectionString,
    };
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
    await this.primary.pool.run({ name: 'ping', text: 'SELECT 1' }, [], noLeaseDeadline);
  }

  openDatabase(config: DatabaseConfig): StandAloneServer {
    return new StandAloneServer(config, this.applicationName, this.metrics, this.logger);
  }

  async close(): Promise<void> {
    clearTimeout(this.observing);
    this.observing = undefined;
    await Promise.all([this.primary.pool.close(), this.reads?.close()]);
  }

  /** @throws PoolerRefusal, since waiting does not help against it */
  private async whyUnusable(): Promise<string | undefined> {
    try {
      await refusePooler(this.primary.pool, this.primary.connectionString);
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
      await this.ping();
      traffic.noteServer(name, 'responding');
    } catch (error) {
      traffic.noteServer(name, error instanceof Error && isTimeout(error.cause) ? 'silent' : 'down');
    }
    clearTimeout(silence);
    // Closed in the meantime otherwise.
    if (this.observing !== undefined)
      this.observing = setTimeout(() => void this.observe(), observeMs).unref();
  }
}
