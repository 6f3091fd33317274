import type { DatabaseConfig } from '../config.js';
import type { SynchronousMode } from '#contract/choices.js';
import type { LongWaits } from './long-waits.js';
import type { MemberReplica } from './member-replica.js';
import type { Members, PositionedRows, Replica } from './members.js';
import type { Position } from './position.js';
import type { Primary, PrimarySource, Refusal } from './primary-source.js';
import { noLeaseDeadline, type ServerPool } from './server-pool.js';
import type { Statement } from './sql.js';

/** A server of the cluster, with a pool for this database. */
export interface SharedServer {
  readonly connectionString: string;
  readonly pool: () => ServerPool;
  readonly replica: MemberReplica;
  readonly longWaits: LongWaits;
}

/**
 * Another database on the servers of a cluster that this process already monitors. It has its own connections
 * and role. The primary, and the lag of each replica, are the same for all databases of a server.
 */
export class SharedClusterDatabase implements PrimarySource, Members {
  readonly members = this;
  private readonly replicaOf: ReadonlyMap<string, Replica>;

  constructor(
    private readonly cluster: Required<PrimarySource> & Required<Members>,
    private readonly servers: ReadonlyMap<string, SharedServer>,
  ) {
    this.replicaOf = new Map([...servers].map(([name, server]) => [name, new SharedReplica(server)]));
  }

  current(): Primary | undefined {
    const primary = this.cluster.current();
    const server = primary === undefined ? undefined : this.servers.get(primary.name);
    if (primary === undefined || server === undefined) return undefined;
    return { ...primary, pool: server.pool(), connectionString: server.connectionString };
  }

  awaitLease(isBackground: boolean): Promise<void> | undefined {
    return this.cluster.awaitLease(isBackground);
  }

  refusal(): Refusal | undefined {
    return this.cluster.refusal();
  }

  get epoch(): number {
    return this.cluster.epoch;
  }

  get outages(): number {
    return this.cluster.outages;
  }

  get synchronous(): SynchronousMode {
    return this.cluster.synchronous;
  }

  get confirmedXid(): number | undefined {
    return this.cluster.confirmedXid;
  }

  replicas(): readonly Replica[] {
    return this.cluster.replicas().flatMap(({ name }) => this.replicaOf.get(name) ?? []);
  }

  primaryName(): string | undefined {
    return this.cluster.primaryName();
  }

  endOf(epoch: number): bigint | undefined {
    return this.cluster.endOf(epoch);
  }

  wasReplaced(epoch: number): boolean {
    return this.cluster.wasReplaced?.(epoch) === true;
  }

  wasKeptWhole(epoch: number): boolean {
    return this.cluster.wasKeptWhole?.(epoch) === true;
  }

  onEpoch(listener: (epoch: number) => void): void {
    this.cluster.onEpoch(listener);
  }

  start(): Promise<void> {
    return this.cluster.start();
  }

  ping(): Promise<void> {
    return this.cluster.ping();
  }

  openDatabase(config: DatabaseConfig): PrimarySource {
    return this.cluster.openDatabase(config);
  }

  /** Uses the primary that the cluster monitor has found. */
  endLongWaits(member: string): void {
    this.servers.get(member)?.longWaits.end();
  }

  /** The cluster monitor closes the pools. */
  close(): Promise<void> {
    for (const { longWaits } of this.servers.values()) longWaits.close();
    return Promise.resolve();
  }
}

/** A replica whose position comes from the cluster monitor, read in another database. */
class SharedReplica implements Replica {
  readonly name: string;

  constructor(private readonly server: SharedServer) {
    this.name = server.replica.name;
  }

  get lagMs(): number {
    return this.server.replica.lagMs;
  }

  get replayed(): Position {
    return this.server.replica.replayed;
  }

  maxLagMs(): number {
    return this.server.replica.maxLagMs();
  }

  run<Row>(statement: Statement<Row>, values: readonly unknown[]): Promise<Row[]> {
    return this.server.pool().run(statement, values, noLeaseDeadline);
  }

  runPositioned<Row>(
    statement: Statement<Row>,
    values: readonly unknown[],
    needed?: Position,
  ): Promise<PositionedRows<Row>> {
    return this.server.replica.runPositioned(statement, values, needed, this.server.pool());
  }

  reaches(position: Position, waitMs: number): Promise<boolean> {
    return this.server.replica.reaches(position, waitMs);
  }
}
