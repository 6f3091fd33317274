import type { DatabaseConfig, DatabaseMember } from '#database/config.js';
import { connectionStringOf } from '#database/postgres/connection-options.js';
import { connectionProbeMs, ConnectionWatch } from '#database/postgres/connection-watch.js';
import { slotOf } from '#database/postgres/replication-names.js';
import type { Action } from '#protocols/failover/cluster.js';
import type { LeaseHolder } from '../domain/lease-keeper.js';
import type { Observation } from '../domain/observation.js';
import { MemberLease } from './lease-holder.js';
import { MemberCommands } from './member-commands.js';
import { MemberLink } from './member-link.js';
import { observeMember } from './observe-member.js';

/** Timeout of an observation. The next one follows. */
const observationTimeoutMs = 800;
const renewalTimeoutMs = 1_000;
/**
 * Observations and renewals may arrive late: an observation has the time of its request, and a late renewal
 * does not revive a lease.
 */
const silenceMs = 2_000;
/**
 * Tolerates one failed probe. After two failed probes in a row, the server has accepted no connection for 4 s, and is
 * reported with `refusesConnections`.
 */
const maxFailedProbes = 1;

interface MemberOptions {
  readonly member: DatabaseMember;
  readonly database: Pick<DatabaseConfig, 'connectionString'>;
  /** All members, with the addresses at which replicas reach them. */
  readonly members: readonly DatabaseMember[];
  readonly nowMs: () => number;
  /** Factor for timeouts and for the lease. */
  readonly patience: number;
  /** Unsafe, for experiments. */
  readonly hasWallClockLease?: boolean | undefined;
}

/**
 * Connections of the database failover to one server: for probes, for the lease and for commands. Each has
 * its own connection, so that none waits for another.
 */
export class Member {
  readonly lease: LeaseHolder;
  private readonly eyes: MemberLink;
  private readonly hands: MemberLink;
  private readonly leaseLink: MemberLink;
  private readonly commands: MemberCommands;
  private readonly connections: ConnectionWatch;
  private probedAtMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: MemberOptions) {
    const { member, database, members, nowMs, patience } = options;
    // These writes need no synchronous replica, and are allowed on a server that rejects others.
    const settings = { synchronous_commit: 'local', default_transaction_read_only: 'off' };
    const common = { member, database };
    const patient = { ...common, silenceMs: silenceMs * patience };
    this.eyes = new MemberLink({ ...patient, applicationName: 'failover-eyes' });
    this.hands = new MemberLink({ ...common, applicationName: 'failover-hands', settings });
    this.leaseLink = new MemberLink({
      ...patient,
      applicationName: 'failover-lease',
      settings: { ...settings, statement_timeout: String(Math.round(renewalTimeoutMs * patience)) },
    });
    this.lease = new MemberLease(this.leaseLink, nowMs, patience, options.hasWallClockLease);
    this.commands = new MemberCommands(members);
    const connectionString = connectionStringOf(database.connectionString, member);
    this.connections = new ConnectionWatch({ connectionString, maxFailedProbes });
  }

  get name(): string {
    return this.options.member.name;
  }

  async observe(): Promise<Observation> {
    const { members, nowMs, patience } = this.options;
    try {
      const seen = await observeMember(
        this.eyes,
        { members, slotOf, nowMs },
        observationTimeoutMs * patience,
      );
      return { ...seen, refusesConnections: this.connections.isRefusing };
    } catch (error) {
      // Even the open session gets no response, so the whole server is down or overloaded. Reset the count of failed
      // connection probes, because in this case the expiry of the primary's lease decides whether a failover happens.
      this.connections.reset();
      throw error;
    }
  }

  /**
   * Probes whether the server accepts a new connection, at most once per `connectionProbeMs`. Call it after `observe`
   * has succeeded.
   */
  probeConnections(): void {
    const nowMs = this.options.nowMs();
    if (nowMs - this.probedAtMs < connectionProbeMs) return;
    this.probedAtMs = nowMs;
    void this.connections.probe();
  }

  execute(action: Action): Promise<void> {
    return this.commands.execute(this.hands, action);
  }

  delay(delayMs: number): Promise<void> {
    return this.commands.delay(this.hands, delayMs);
  }

  close(): void {
    this.eyes.close();
    this.hands.close();
    this.leaseLink.close();
    this.connections.reset();
  }
}
