import { LeaseWatch } from '#protocols/failover/lease-watch.js';
import { ProbePace, probeTimings } from '#protocols/failover/probe-pace.js';
import type { Random } from '../kernel/random.js';
import type { Mail } from './mail.js';
import type { SimulatedServer, StoredLease } from './server.js';

const writeMs = 40;

/**
 * How a service finds the end of a lease. Only `counted` is safe. `wall-clock` trusts the primary's clock, and
 * `first-sight` counts each renewal from the probe that shows it first. `grace` writes in the grace period after a
 * rest, and `waking` trusts the old lease again when work arrives, until the next probe.
 */
export type LeaseRule = 'counted' | 'wall-clock' | 'first-sight' | 'grace' | 'waking';

interface Probed {
  readonly lease: StoredLease | undefined;
  readonly isReplica: boolean;
  readonly clockMs: number;
}

export interface ServiceWorld {
  readonly leaseRule: LeaseRule;
  readonly servers: readonly SimulatedServer[];
  readonly mail: Mail;
  readonly random: Random;
  readonly nowMs: () => number;
  readonly isCut: (service: string, server: string) => boolean;
  /** Whether the service has requests now. Without requests it rests. */
  readonly hasWork: (service: string) => boolean;
  readonly nextId: () => number;
  /** Time until which the service considers the server to be the primary. */
  readonly believes: (service: string, server: SimulatedServer, epoch: number) => void;
  readonly acknowledged: (id: number) => void;
}

/** Service that finds the primary, writes to it, and discards late responses. */
export class SimulatedService {
  private belief: { server: SimulatedServer; epoch: number; untilMs: number } | undefined;
  private readonly watches = new Map<SimulatedServer, LeaseWatch>();
  private readonly heardAtMs = new Map<SimulatedServer, number>();
  private readonly firstSeenAtMs = new Map<StoredLease, number>();
  private readonly pace = new ProbePace();
  private pulsedAtMs = Number.NEGATIVE_INFINITY;
  private nextWriteMs = 0;
  private hadWork = true;
  /** From the latest lease of the primary, as in `ClusterMonitor.refusal`. */
  private lacksReplica = false;
  /** Number of times that the service has probed the servers. */
  probes = 0;

  constructor(
    readonly name: string,
    private readonly world: ServiceWorld,
  ) {}

  /** Current primary from the view of this service. */
  get primary(): string | undefined {
    const { belief } = this;
    return belief !== undefined && this.world.nowMs() < belief.untilMs ? belief.server.name : undefined;
  }

  /** Epoch of the primary that this service trusts now. */
  get epoch(): number | undefined {
    return this.primary === undefined ? undefined : this.belief?.epoch;
  }

  /** The service forgets all that it has seen. */
  restart(): void {
    this.belief = undefined;
    this.watches.clear();
    this.firstSeenAtMs.clear();
    for (const server of this.world.servers) this.heardAtMs.set(server, this.world.nowMs());
  }

  step(): void {
    const nowMs = this.world.nowMs();
    const { belief, pace } = this;
    const hasWork = this.world.hasWork(this.name);
    if (this.world.leaseRule === 'waking' && hasWork && belief !== undefined && !this.hadWork)
      belief.untilMs = Math.max(belief.untilMs, nowMs + probeTimings.busyMs);
    this.hadWork = hasWork;
    if (hasWork || this.primary === undefined) pace.wake(nowMs);
    if (nowMs >= this.pulsedAtMs + (pace.isResting(nowMs) ? probeTimings.restingMs : probeTimings.busyMs)) {
      this.pulsedAtMs = nowMs;
      this.probes += 1;
      for (const server of this.world.servers) this.pulse(server);
    }
    if (hasWork && nowMs >= this.nextWriteMs && this.primary !== undefined) {
      this.nextWriteMs = nowMs + writeMs;
      this.write();
    }
  }

  private pulse(server: SimulatedServer): void {
    const { mail, nowMs, isCut } = this.world;
    const sentAtMs = nowMs();
    const execute = (): Probed => ({
      lease: server.lease,
      isReplica: server.isReplica,
      clockMs: server.clock(nowMs()),
    });
    const cut = (): boolean => isCut(this.name, server.name);
    mail.ask(server, cut, execute, (probed) => {
      // A real process has one probe in flight, so it never gets responses out of order.
      if (probed === undefined || sentAtMs < (this.heardAtMs.get(server) ?? 0)) return;
      this.heardAtMs.set(server, sentAtMs);
      const { lease: held, isReplica } = probed;
      let untilMs = this.endOfLease(server, probed, sentAtMs);
      if (isReplica || held?.primary !== server.name) return;
      const { belief } = this;
      if (belief !== undefined && belief.epoch > held.epoch) return;
      if (untilMs <= nowMs()) return;
      if (!this.pace.proven(untilMs, nowMs())) this.pace.wake(nowMs());
      if (this.world.leaseRule === 'grace') untilMs = Math.max(untilMs, this.pace.graceUntilMs);
      if (belief?.server === server && belief.epoch === held.epoch)
        belief.untilMs = Math.max(belief.untilMs, untilMs);
      else this.belief = { server, epoch: held.epoch, untilMs };
      this.lacksReplica = held.lacksReplica;
      this.world.believes(this.name, server, held.epoch);
    });
  }

  private endOfLease(server: SimulatedServer, { lease, clockMs }: Probed, sentAtMs: number): number {
    const watch = this.watches.get(server) ?? new LeaseWatch();
    this.watches.set(server, watch);
    watch.saw(lease?.renewal ?? 0, sentAtMs);
    if (lease === undefined) return Number.NEGATIVE_INFINITY;
    const { leaseRule } = this.world;
    if (leaseRule === 'wall-clock') return sentAtMs + lease.expiresAtMs - clockMs;
    if (leaseRule !== 'first-sight') return watch.endOf(lease);
    const firstSeenAtMs = this.firstSeenAtMs.get(lease) ?? sentAtMs;
    this.firstSeenAtMs.set(lease, firstSeenAtMs);
    return firstSeenAtMs + lease.durationMs;
  }

  private write(): void {
    const { belief } = this;
    if (belief === undefined || this.lacksReplica) return;
    const { mail, nowMs, isCut, nextId, acknowledged } = this.world;
    const { server, epoch } = belief;
    const id = nextId();
    const execute = (): number | undefined => {
      if (server.isReplica || server.readOnly) return undefined;
      server.append({ kind: 'write', id });
      return server.log.length;
    };
    const stillBelieved = (): boolean =>
      this.belief === belief && belief.epoch === epoch && nowMs() < belief.untilMs;
    const wait = (length: number | undefined): void => {
      if (length === undefined || !stillBelieved()) return;
      if (!server.isUp || server.isReplica) return;
      if (server.answers && server.isConfirmed(length, nowMs())) acknowledged(id);
      else mail.later(10, () => wait(length));
    };
    mail.ask(server, () => isCut(this.name, server.name), execute, wait);
  }
}
