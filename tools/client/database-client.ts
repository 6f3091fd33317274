import { z } from 'zod';

import { clusterSchema, clustersSchema, failoverSchema, lagSchema } from '#contract/database/schemas.js';
import { removedSchema } from '#contract/control/fault-schemas.js';
import type { AdminCalls } from './admin-calls.js';
import { Failure } from './failure.js';

export type Cluster = z.infer<typeof clusterSchema>;
export type SynchronousMode = Cluster['synchronous'];
export type ReplicaLag = z.infer<typeof lagSchema>;
export type Failover = z.infer<typeof failoverSchema>;

const notFoundSchema = z.object({ code: z.literal('not-found') });

/** A failover waits for the end of the lease, and then for a replica. */
const failoverTimeoutMs = 45_000;
/** A synchronous mode comes into force when a replica follows. */
const synchronousTimeoutMs = 30_000;
/** The service that answers may be restarting. */
const pollTimeoutMs = 2_000;

const singleServer =
  'This shop has a single database server, or uses external servers. It manages replicas from stage 5 on: `npx tristate up --stage 5`.';

/** The database servers of a running shop. */
export class DatabaseClient {
  /** @param cluster the one that all calls mean. Undefined: the only one, or all where a call can concern several. */
  constructor(
    private readonly admin: AdminCalls,
    private readonly cluster?: string,
    private readonly by?: 'launcher',
  ) {}

  /** A client for one cluster of several. */
  of(cluster: string | undefined): DatabaseClient {
    return new DatabaseClient(this.admin, cluster, this.by);
  }

  /** A client for the launcher, which alone may change a mode during a run of `evolve`. */
  asLauncher(): DatabaseClient {
    return new DatabaseClient(this.admin, this.cluster, 'launcher');
  }

  /** @throws Failure where one server stands alone */
  async read(): Promise<Cluster> {
    const cluster = await this.find();
    if (cluster === undefined) throw new Failure(singleServer);
    return cluster;
  }

  /** @throws Failure without replicas */
  async readAll(): Promise<Cluster[]> {
    const clusters = await this.findAll();
    if (clusters.length === 0) throw new Failure(singleServer);
    return clusters;
  }

  /** Every cluster; none without replicas. */
  async findAll(timeoutMs?: number): Promise<Cluster[]> {
    const path = '/control/database/clusters';
    const call = { method: 'GET', path, ...(timeoutMs !== undefined && { timeoutMs }) } as const;
    const schema = z.union([clustersSchema, notFoundSchema]);
    const found = await this.admin.request(call, schema, 'The database servers could not be read', [404]);
    return 'clusters' in found ? found.clusters : [];
  }

  /** Like `poll`, for every cluster. */
  pollAll(): Promise<Cluster[] | undefined> {
    return this.findAll(pollTimeoutMs).catch(() => undefined);
  }

  /** Undefined where one server stands alone. */
  async find(timeoutMs?: number): Promise<Cluster | undefined> {
    const call = {
      method: 'GET',
      path: `/control/database${this.query}`,
      ...(timeoutMs !== undefined && { timeoutMs }),
    } as const;
    const schema = z.union([clusterSchema, notFoundSchema]);
    const found = await this.admin.request(call, schema, 'The database servers could not be read', [404]);
    return 'code' in found ? undefined : found;
  }

  /** For polling during a failover: undefined as long as there is no response. */
  poll(): Promise<Cluster | undefined> {
    return this.find(pollTimeoutMs).catch(() => undefined);
  }

  /**
   * @param to a replica; the most advanced if undefined
   * @param force promotes even if that may lose acknowledged writes
   */
  failOver(to: string | undefined, force?: true): Promise<Failover> {
    const path = `/control/database/failover${this.query}`;
    const call = { method: 'POST', path, body: { to, force }, timeoutMs: failoverTimeoutMs } as const;
    return this.withReplicas(this.admin.request(call, failoverSchema, 'No replica was promoted'));
  }

  async setMode(mode: Cluster['mode']): Promise<void> {
    const call = { method: 'PUT', path: `/control/database/mode${this.modeQuery}`, body: { mode } } as const;
    await this.withReplicas(
      this.admin.request(call, z.unknown(), `The failover mode ${mode} could not be set`),
    );
  }

  /** Resolves when the mode is in force. */
  async setSynchronous(synchronous: SynchronousMode): Promise<void> {
    const path = `/control/database/synchronous${this.modeQuery}`;
    const call = { method: 'PUT', path, body: { synchronous }, timeoutMs: synchronousTimeoutMs } as const;
    await this.withReplicas(
      this.admin.request(call, z.unknown(), `The synchronous mode ${synchronous} could not be set`),
    );
  }

  /** @param member a replica; the last one if undefined */
  addLag(member: string | undefined, lagMs: number, ttlMs: number): Promise<ReplicaLag> {
    const path = `/control/database/lags${this.query}`;
    const call = { method: 'POST', path, body: { member, lagMs, ttlMs } } as const;
    return this.withReplicas(this.admin.request(call, lagSchema, 'No lag could be added to a replica'));
  }

  /** @returns the number of removed lags */
  async clearLags(): Promise<number> {
    const call = { method: 'DELETE', path: '/control/database/lags' } as const;
    return (await this.admin.request(call, removedSchema, 'The lags could not be removed')).removed;
  }

  /** Does nothing if the lag has expired. */
  async clearLag(id: string): Promise<void> {
    const call = { method: 'DELETE', path: `/control/database/lags/${encodeURIComponent(id)}` } as const;
    await this.admin.request(call, z.unknown(), 'The lag could not be removed', [404]);
  }

  /**
   * A shop without replicas runs no database failover service, so requests to that service fail with a 404 that
   * explains nothing. This method replaces such an error with a message that gives the reason.
   */
  private async withReplicas<Result>(request: Promise<Result>): Promise<Result> {
    try {
      return await request;
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== 'not-found') throw error;
      const clusters = await this.pollAll();
      throw clusters?.length === 0 ? new Failure(singleServer, { code: error.code }) : error;
    }
  }

  private get modeQuery(): string {
    return this.by === undefined ? this.query : `${this.query}${this.query === '' ? '?' : '&'}by=${this.by}`;
  }

  private get query(): string {
    return this.cluster === undefined ? '' : `?cluster=${encodeURIComponent(this.cluster)}`;
  }
}
