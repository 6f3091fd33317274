import { synchronousModes, type SynchronousMode } from '#contract/choices.js';
import { graceMs, ProbePace, probeTimings } from '#protocols/failover/probe-pace.js';
import { untilSharedBeatMs } from '#protocols/shared-beat.js';
import type { DatabaseConfig, DatabaseMember } from '../config.js';
import { Problem } from '#contract/errors/problem.js';
import type { Logger } from 'pino';
import { clusterLabel, type DatabaseMetrics } from '../database-metrics.js';
import { connectionStringOf } from './connection-options.js';
import { LongWaits } from './long-waits.js';
import { MemberReplica } from './member-replica.js';
import type { Members, Replica } from './members.js';
import { SharedClusterDatabase } from './shared-cluster-database.js';
import type { Primary, PrimarySource, Refusal } from './primary-source.js';
import { ServerProbe, type EpochStarts } from './server-probe.js';
import { clusterDatabase } from './replication-names.js';
import type { ServerPool } from './server-pool.js';
import { ServerPools } from './server-pools.js';
import { judge, lagMsOf, leaseStateOf, type Judgement, type ServerStatus } from './server-status.js';
import { EpochHistory } from './epoch-history.js';
import { waitForStart } from './wait-for-start.js';

/** Interval of the probes of the primary while the process works, and of the replicas while requests read them. */
const beatMs = probeTimings.busyMs;
/** Interval at other times. A lost connection reports a crash at once. */
const idleBeatMs = probeTimings.restingMs;
/** Interval while no server accepts writes. */
const urgentBeatMs = 100;
/** Replicas whose probe is late by this time get no reads. */
const replicaSilenceMs = 1_250;

interface Server {
  readonly member: DatabaseMember;
  readonly connectionString: string;
  readonly probe: ServerProbe;
  readonly replica: MemberReplica;
  /** Shared by all databases on the server, as primary and as replica. */
  readonly pools: ServerPools;
  /** Undefined while the server is known to be down. */
  status: ServerStatus | undefined;
}

type Holder = NonNullable<Judgement['primary']>;

/**
 * Monitors the servers of the cluster. Every process probes them itself: their tables contain the lease,
 * which names the primary. So a process depends on no other service, and leaves a replaced primary at the end
 * of its lease at the latest.
 */
export class ClusterMonitor implements PrimarySource, Members {
  readonly members = this;
  epoch = 0;
  outages = 0;
  private readonly servers: readonly Server[];
  private readonly byName: ReadonlyMap<string, Server>;
  private readonly epochs = new EpochHistory();
  private readonly listeners: ((epoch: number) => void)[] = [];
  private readonly sharedDatabases: SharedClusterDatabase[] = [];
  private readonly pace = new ProbePace();
  /** Statements that wait for a probe of the primary. */
  private readonly waiting: (() => void)[] = [];
  /** True from the first statement after a rest until the primary responds. */
  private awaitsProbe = false;
  private nextBeat: NodeJS.Timeout | undefined;
  private nextPrimaryBeat: NodeJS.Timeout | undefined;
  private nextBeatAtMs = 0;
  private pauseMs: number = beatMs;
  /** Whether a request has read a replica since the latest probes. */
  private isRead = false;
  private primary: Primary | undefined;
  private holder: Holder | undefined;
  /** The primary whose lease has expired without a successor. It may get a new lease. */
  private lapsed: Server | undefined;
  /** Last known status of the primary, also after its failure. */
  private lastPrimary: ServerStatus | undefined;
  private readable: readonly Replica[] = [];
  private expiry: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly config: DatabaseConfig,
    private readonly applicationName: string,
    private readonly metrics: DatabaseMetrics,
    private readonly logger: Logger,
  ) {
    this.servers = config.members.map((member) => this.newServer(member));
    this.byName = new Map(this.servers.map((server) => [server.member.name, server]));
    this.goOnBeating();
  }

  current(): Primary | undefined {
    const { primary } = this;
    return primary === undefined || primary.leaseDeadline.untilMs < performance.now() ? undefined : primary;
  }

  /**
   * The first statement after a rest waits for one probe. A stalled primary would otherwise receive the statement with
   * only the short lease of the rest, and its outcome would be unknown.
   */
  awaitLease(isBackground: boolean): Promise<void> | undefined {
    if (!isBackground) {
      const nowMs = performance.now();
      this.awaitsProbe ||=
        this.pace.isResting(nowMs) && nowMs - (this.holder?.status.sentAtMs ?? nowMs) > beatMs;
      this.wake(nowMs);
    }
    return this.mustWait ? new Promise((resolve) => this.waiting.push(resolve)) : undefined;
  }

  refusal(): Refusal | undefined {
    if (this.primaryName() === undefined) return 'no-primary';
    const lease = this.holder?.lease;
    return lease !== undefined && lease.synchronous !== 'none' && lease.synchronousReplicas === 0
      ? 'no-synchronous-replica'
      : undefined;
  }

  get synchronous(): SynchronousMode {
    const mode = this.holder?.lease.synchronous ?? this.lastPrimary?.lease?.synchronous;
    return synchronousModes.find((known) => known === mode) ?? 'none';
  }

  get confirmedXid(): number | undefined {
    return this.holder?.lease.confirmedXid;
  }

  replicas(): readonly Replica[] {
    if (!this.isRead) {
      this.isRead = true;
      this.beatWithin(beatMs);
    }
    return this.readable;
  }

  primaryName(): string | undefined {
    return performance.now() < this.pace.graceUntilMs ? this.primary?.name : this.current()?.name;
  }

  endOf(epoch: number): bigint | undefined {
    return this.epochs.endOf(epoch);
  }

  wasReplaced(epoch: number): boolean {
    return this.epochs.wasReplaced(epoch);
  }

  wasKeptWhole(epoch: number): boolean {
    return this.epochs.wasKeptWhole(epoch);
  }

  onEpoch(listener: (epoch: number) => void): void {
    this.listeners.push(listener);
  }

  start(): Promise<void> {
    return waitForStart(() => (this.primaryName() === undefined ? 'no-primary' : undefined), this.logger);
  }

  ping(): Promise<void> {
    // The latest probes have the result.
    const canRead = this.primaryName() !== undefined || this.readable.length > 0;
    return canRead ? Promise.resolve() : Promise.reject(new Problem('no-primary'));
  }

  openDatabase({ connectionString: template, poolSize }: DatabaseConfig): SharedClusterDatabase {
    const { applicationName } = this;
    const servers = this.servers.map(({ member, pools, replica }) => {
      const connectionString = connectionStringOf(template, member);
      const pool = (): ServerPool => pools.of(connectionString, poolSize);
      const longWaits = new LongWaits(connectionString, applicationName);
      return [member.name, { connectionString, pool, replica, longWaits }] as const;
    });
    const sharedDatabase = new SharedClusterDatabase(this, new Map(servers));
    this.sharedDatabases.push(sharedDatabase);
    return sharedDatabase;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.nextBeat);
    clearTimeout(this.nextPrimaryBeat);
    clearTimeout(this.expiry);
    this.primary = undefined;
    this.readable = [];
    this.releaseWaiting();
    for (const { probe, replica } of this.servers) {
      probe.close();
      replica.forget();
    }
    await Promise.all(this.servers.map(({ pools }) => pools.close()));
  }

  private newServer(member: DatabaseMember): Server {
    const connectionString = connectionStringOf(this.config.connectionString, member);
    const { name } = member;
    const { applicationName, metrics, logger } = this;
    const server: Server = {
      member,
      connectionString,
      probe: new ServerProbe({
        member,
        connectionString: connectionStringOf(this.config.connectionString, member, clusterDatabase),
        applicationName,
        knownEpoch: () => this.epochs.latest,
        heard: (status, starts) => this.hear(server, status, starts),
        lost: (why) => this.lose(server, why),
      }),
      replica: new MemberReplica({ name, pool: () => this.poolOf(server) }),
      pools: new ServerPools({ server: name, applicationName, metrics, logger }),
      status: undefined,
    };
    return server;
  }

  private poolOf({ connectionString, pools }: Server): ServerPool {
    return pools.of(connectionString, this.config.poolSize);
  }

  private goOnBeating(): void {
    this.beat();
    if (this.refusal() !== undefined) this.pauseMs = urgentBeatMs;
    else this.pauseMs = this.isRead ? beatMs : idleBeatMs;
    this.isRead = false;
    this.beatAfter(untilSharedBeatMs(Date.now(), this.pauseMs));
  }

  private get mustWait(): boolean {
    const { primary, pace } = this;
    if (primary === undefined) return false;
    return this.awaitsProbe || pace.needsProof(primary.leaseDeadline.untilMs, performance.now());
  }

  private releaseWaiting(): void {
    if (this.mustWait) return;
    for (const resume of this.waiting.splice(0)) resume();
  }

  private wake(nowMs: number): void {
    const wasResting = this.pace.isResting(nowMs);
    this.pace.wake(nowMs);
    if (wasResting && !this.isClosed) this.goOnProbingPrimary(true);
  }

  /** The lease counts from an earlier probe, so rare probes would shorten the lease of a process that works. */
  private goOnProbingPrimary(isUrgent = false): void {
    clearTimeout(this.nextPrimaryBeat);
    if (this.pace.isResting(performance.now())) return;
    if (isUrgent || this.pauseMs > beatMs) this.byName.get(this.primary?.name ?? '')?.probe.beat();
    const pauseMs = untilSharedBeatMs(Date.now(), beatMs);
    this.nextPrimaryBeat = setTimeout(() => this.goOnProbingPrimary(), pauseMs);
  }

  private beatAfter(pauseMs: number): void {
    this.nextBeatAtMs = performance.now() + pauseMs;
    this.nextBeat = setTimeout(() => this.goOnBeating(), pauseMs);
  }

  /** Advances the next probes if they are later. */
  private beatWithin(maxMs: number): void {
    if (this.isClosed || this.nextBeatAtMs - performance.now() <= maxMs) return;
    clearTimeout(this.nextBeat);
    this.beatAfter(maxMs);
  }

  private beat(): void {
    for (const { probe } of this.servers) probe.beat();
    this.chooseReplicas();
  }

  private hear(server: Server, status: ServerStatus, starts: EpochStarts): void {
    this.epochs.add(starts);
    server.status = status;
    this.metrics.traffic.noteServer(server.member.name, 'responding');
    if (server.member.name === this.primary?.name) this.awaitsProbe = false;
    this.reconsider();
    if (this.holder?.status === status && !this.pace.proven(this.holder.untilMs, performance.now()))
      this.wake(performance.now());
    this.watchExpiry();
    server.replica.learn({ epoch: status.lease?.epoch ?? 0, lsn: status.lsn });
    this.chooseReplicas();
    // The probe has ended the long waits of its own role.
    if (!status.inRecovery && (status.lease?.synchronous ?? 'none') !== 'none')
      for (const sharedDatabase of this.sharedDatabases) sharedDatabase.endLongWaits(server.member.name);
  }

  private lose(server: Server, why: 'silent' | 'refused'): void {
    this.metrics.traffic.noteServer(server.member.name, why === 'refused' ? 'down' : why);
    server.replica.forget();
    // The lease of a silent server stays valid until it expires.
    const isPrimary = this.primary?.name === server.member.name;
    if (why === 'refused' || !isPrimary) server.status = undefined;
    const mayReturn = server === this.lapsed && why === 'silent';
    if (!isPrimary && !mayReturn) this.closePool(server, 'upstream-unavailable');
    this.reconsider();
    this.chooseReplicas();
  }

  private reconsider(): void {
    const statuses = this.servers.flatMap(({ status }) => status ?? []);
    const nowMs = performance.now();
    // The grace period only delays leaving the primary. Statements and responses are checked against the lease itself.
    const { epoch, primary } = judge(
      statuses,
      this.epoch,
      nowMs < this.pace.graceUntilMs ? nowMs - graceMs : nowMs,
    );
    const before = this.primary;
    const mayReturn = primary === undefined && epoch === before?.epoch;
    if (before !== undefined && (primary?.status.member !== before.name || epoch !== before.epoch))
      this.leavePrimary(before, mayReturn);
    if (epoch !== this.epoch) this.enterEpoch(epoch);
    this.holder = primary;
    for (const { member, status } of this.servers)
      this.metrics.traffic.noteLease(member.name, leaseStateOf(status, primary));
    if (primary === undefined) return;
    this.lastPrimary = primary.status;
    this.metrics.databaseEpoch.set(clusterLabel(this.config), epoch);
    if (this.primary === undefined) this.enterPrimary(primary);
    else this.primary.leaseDeadline.untilMs = primary.untilMs;
    this.releaseWaiting();
  }

  private enterEpoch(epoch: number): void {
    this.logger.info({ epoch, before: this.epoch }, 'the database is in a new epoch');
    this.epoch = epoch;
    this.lastPrimary = undefined;
    if (this.lapsed !== undefined) this.closePool(this.lapsed, 'no-primary');
    this.lapsed = undefined;
    for (const listener of this.listeners) listener(epoch);
  }

  private enterPrimary({ status, untilMs, lease: { epoch } }: Holder): void {
    const server = this.byName.get(status.member);
    if (server === undefined) return;
    this.lapsed = undefined;
    const { connectionString, member } = server;
    const pool = this.poolOf(server);
    this.primary = { name: member.name, epoch, pool, leaseDeadline: { untilMs }, connectionString };
    this.metrics.databasePrimary.set({ member: member.name }, 1);
    this.metrics.databasePrimaryChanges.inc({ change: 'begins' });
    this.logger.info({ primary: member.name, epoch }, 'the database has a primary');
  }

  /** @param mayReturn its lease has expired, and no other server has been promoted */
  private leavePrimary(primary: Primary, mayReturn: boolean): void {
    this.primary = undefined;
    this.outages += 1;
    this.awaitsProbe = false;
    this.pace.endGrace();
    this.releaseWaiting();
    this.beatWithin(urgentBeatMs);
    primary.leaseDeadline.untilMs = -Infinity;
    clearTimeout(this.expiry);
    const server = this.byName.get(primary.name);
    if (mayReturn) server?.pools.interrupt('no-primary');
    else if (server !== undefined) this.closePool(server, 'no-primary');
    this.lapsed = mayReturn ? server : undefined;
    this.metrics.databasePrimary.set({ member: primary.name }, 0);
    this.metrics.databasePrimaryChanges.inc({ change: 'ceases' });
    this.logger.warn({ primary: primary.name, epoch: primary.epoch }, 'the primary of the database is left');
  }

  /** When the lease of a silent primary expires, its statements in flight are abandoned. */
  private watchExpiry(): void {
    clearTimeout(this.expiry);
    if (this.primary === undefined) return;
    const leftMs = Math.max(this.primary.leaseDeadline.untilMs, this.pace.graceUntilMs) - performance.now();
    const expire = (): void => {
      this.reconsider();
      this.watchExpiry();
    };
    this.expiry = setTimeout(expire, Math.max(0, leftMs) + 1);
  }

  private closePool(server: Server, why: 'no-primary' | 'upstream-unavailable'): void {
    server.pools.destroy(why);
  }

  private chooseReplicas(): void {
    const nowMs = performance.now();
    this.readable = this.servers.flatMap(({ status, replica, member }) => {
      if (status?.inRecovery !== true || status.lease?.epoch !== this.epoch) return [];
      const primary = this.lastPrimary;
      replica.heard = { replica: status, primary };
      replica.lagMs = lagMsOf(status, primary);
      this.metrics.replicaLagSeconds.set({ member: member.name }, replica.lagMs / 1_000);
      const lagBytes = primary === undefined || primary.lsn < status.lsn ? 0n : primary.lsn - status.lsn;
      this.metrics.replicaLagBytes.set({ member: member.name }, Number(lagBytes));
      const isSilent = nowMs - status.sentAtMs > this.pauseMs + replicaSilenceMs;
      return isSilent || replica.lagMs > this.config.maxReplicaLagMs ? [] : [replica];
    });
  }
}
