import type { Memory, SynchronousMode } from '#protocols/failover/cluster.js';
import { Failover } from '#protocols/failover/failover.js';
import { Leadership } from '#protocols/failover/leadership.js';
import { Random } from '../kernel/random.js';
import { SimulatedInstance } from './instance.js';
import { SimulatedLauncher } from './launcher.js';
import { Mail } from './mail.js';
import { SimulatedServer } from './server.js';
import { SimulatedService, type LeaseRule } from './service.js';
import type { FailoverWorld } from './simulated-failover.js';
import { SimulatedStore } from './store.js';

export interface FailoverRun {
  readonly seed: number;
  readonly synchronous: SynchronousMode;
  /** Whether there are faults other than slow statements. */
  readonly faults: boolean;
  /** Time after which the record is lost between two failovers, and both instances restart. Default: never. */
  readonly recordLostAfterMs?: number;
  /** Whether the services have long periods without requests. Default: false. */
  readonly hasSilences?: boolean;
  /** Whether the operator changes between `none` and `flush`. Default: false. */
  readonly changesMode?: boolean;
  /** A bug: `synchronous_standby_names` counts as in force once a session shows it. Default: false. */
  readonly trustsVisibleNames?: boolean;
  /** Default: counted. */
  readonly leaseRule?: LeaseRule;
  /** Duration of the active instance's lease in the store. Default: as long as a promise. */
  readonly storeLeaseMs?: number;
  /** Faulty implementation, for tests that must find its bug. */
  readonly newFailover?: FailoverWorld['newFailover'];
  readonly newLeadership?: (nowMs: number) => Leadership;
}

export interface FailoverOutcome {
  /** Violated invariant; undefined if there is none. */
  readonly broken: string | undefined;
  readonly acknowledged: number;
  /** Acknowledged writes that a promotion has lost. */
  readonly lost: number;
  readonly promotions: number;
  /** Number of times that the services have probed the servers. */
  readonly probes: number;
  readonly happened: readonly string[];
}

const stepMs = 5;
const troubledMs = 40_000;
const calmMs = 20_000;
const names = ['postgres-1', 'postgres-2', 'postgres-3'] as const;

/**
 * Simulates a primary with two replicas, the database failover, the launcher, and two services that write, in
 * virtual time.
 */
export function runFailover(run: FailoverRun): FailoverOutcome {
  const simulation = new FailoverSimulation(run);
  return simulation.run();
}

class FailoverSimulation {
  private nowMs = 0;
  private readonly random: Random;
  private readonly mail: Mail;
  private readonly servers: readonly SimulatedServer[];
  private readonly services: readonly SimulatedService[];
  private readonly launcher: SimulatedLauncher;
  private readonly disk: { memory: Memory };
  private readonly store: SimulatedStore;
  private readonly instances: readonly SimulatedInstance[];
  /** Blocked connections as `from to`, with the end of the interruption. */
  private readonly cuts = new Map<string, number>();
  private nextFaultMs = 2_000;
  /** Chooses the jumps of clocks and the restarts of services, which coincide with the other faults. */
  private readonly upsets: Random;
  private readonly silences: Random;
  /** For each service, the end of its latest period without requests, and the end of the work that follows. */
  private readonly periods = new Map<string, { silentUntilMs: number; busyUntilMs: number }>();
  private recordLostAfterMs: number;
  private ids = 0;
  private readonly acknowledged = new Set<number>();
  /** The writes that were acknowledged in a synchronous mode, or before such a mode was turned on. */
  private guaranteed = new Set<number>();
  /** While `flush` is selected but not yet in force. If the operator takes it back by then, it has promised nothing. */
  private guaranteedBeforeFlush: Set<number> | undefined;
  /** The epochs for which the database failover has claimed that nothing is lost. */
  private readonly losslessEpochs = new Set<number>();
  private readonly operator: Random;
  private believedEpoch = 0;
  private lost = 0;
  private broken: string | undefined;
  private readonly happened: string[] = [];

  constructor(private readonly options: FailoverRun) {
    this.random = new Random(options.seed, 1);
    this.upsets = new Random(options.seed, 3);
    this.silences = new Random(options.seed, 4);
    this.operator = new Random(options.seed, 5);
    this.recordLostAfterMs = options.recordLostAfterMs ?? Number.POSITIVE_INFINITY;
    const now = (): number => this.nowMs;
    this.mail = new Mail(new Random(options.seed, 2), now);
    const offset = (): number => Math.round(this.random.between(-60_000, 60_000));
    this.servers = names.map((name, index) => new SimulatedServer(name, offset(), index > 0));
    for (const server of this.servers.slice(1)) server.follows = names[0];
    for (const server of this.servers) server.reportsNamesEarly = options.trustsVisibleNames === true;
    this.disk = { memory: firstMemory(options.synchronous) };
    this.launcher = new SimulatedLauncher(this.servers, this.disk, now);
    const world = {
      leaseRule: options.leaseRule ?? 'counted',
      servers: this.servers,
      mail: this.mail,
      random: this.random,
      nowMs: now,
      isCut: (from: string, to: string) => this.isCut(from, to),
      hasWork: (service: string) => this.hasWork(service),
      nextId: () => (this.ids += 1),
      believes: (_: string, server: SimulatedServer, epoch: number) => this.believes(server, epoch),
      acknowledged: (id: number) => {
        this.acknowledged.add(id);
        if (this.disk.memory.synchronous !== 'none') this.guaranteed.add(id);
        if (this.servers.some((server) => !server.isReplica && server.doCommitsWait(this.nowMs)))
          this.guaranteedBeforeFlush = undefined;
      },
    };
    this.services = ['order', 'account'].map((name) => new SimulatedService(name, world));
    this.store = new SimulatedStore(this.disk, now, options.storeLeaseMs);
    this.instances = ['failover-1', 'failover-2'].map((name) => this.newInstance(name));
  }

  private newInstance(name: string): SimulatedInstance {
    const { newFailover, newLeadership, faults } = this.options;
    const instance: SimulatedInstance = new SimulatedInstance(name, {
      servers: this.servers,
      mail: this.mail,
      random: this.random,
      store: this.store,
      disk: this.disk,
      nowMs: () => this.nowMs,
      isCut: (other) => this.isCut(name, other),
      others: () => this.instances.filter((other) => other !== instance),
      newFailover: newFailover ?? ((members, memory, nowMs) => new Failover(members, memory, nowMs)),
      newLeadership: newLeadership ?? ((nowMs) => new Leadership(nowMs)),
      checkpointerMs: () => (this.operator.chance(0.5) ? this.operator.between(500, 6_000) : 0),
      diesNow: () => faults && this.nowMs < troubledMs && this.random.chance(0.05),
    });
    return instance;
  }

  run(): FailoverOutcome {
    while (this.nowMs < troubledMs + calmMs && this.broken === undefined) this.step();
    this.broken ??= this.complaint();
    const { acknowledged, lost, disk, broken, happened } = this;
    const probes = this.services.reduce((sum, service) => sum + service.probes, 0);
    const promotions = disk.memory.epoch - 1;
    return { broken, acknowledged: acknowledged.size, lost, promotions, probes, happened };
  }

  private step(): void {
    this.nowMs += stepMs;
    const isTroubled = this.options.faults && this.nowMs < troubledMs;
    if (isTroubled && this.nowMs >= this.nextFaultMs) this.breakSomething();
    if (isTroubled && this.nowMs % 500 === 0) this.upset();
    if (isTroubled && this.options.synchronous !== 'none' && this.nowMs % 1_000 === 0) this.operate();
    if (this.nowMs > this.recordLostAfterMs && this.disk.memory.phase === 'steady') this.loseRecord();
    this.mail.deliver();
    if (this.nowMs % 100 === 0) this.launcher.step();
    if (this.nowMs % 20 === 0) this.replicate();
    this.stepFailover();
    for (const service of this.services) service.step();
    const believed = new Set(this.services.flatMap(({ primary }) => primary ?? []));
    if (believed.size > 1)
      this.broken = `${[...believed].join(' and ')} are believed to be the primary at once`;
    const { memory } = this.disk;
    const late = this.services.find(({ epoch = Infinity }) => epoch < memory.epoch);
    if (late !== undefined)
      this.broken = `${late.name} trusts ${late.primary}, and ${memory.primary} is chosen: both are the primary at once`;
  }

  private hasWork(service: string): boolean {
    if (this.options.hasSilences !== true || this.nowMs >= troubledMs) return true;
    let period = this.periods.get(service);
    if (period === undefined || this.nowMs >= period.busyUntilMs) {
      const silentUntilMs = this.nowMs + this.silences.between(2_000, 15_000);
      period = { silentUntilMs, busyUntilMs: silentUntilMs + this.silences.between(10, 1_000) };
      this.periods.set(service, period);
    }
    return this.nowMs >= period.silentUntilMs;
  }

  private stepFailover(): void {
    const { epoch } = this.disk.memory;
    for (const instance of this.instances) instance.step();
    const { memory } = this.disk;
    if (memory.epoch !== epoch) this.logLine(`epoch ${memory.epoch}: ${memory.primary} is chosen`);
    if (memory.losslessEpoch !== undefined) this.losslessEpochs.add(memory.losslessEpoch);
    if (this.instances.every(({ isActive }) => isActive)) this.broken = 'two instances are active at once';
  }

  private replicate(): void {
    for (const replica of this.servers) {
      const primary = this.servers.find(({ name }) => name === replica.follows);
      const canFetch = replica.isReplica && replica.answers && primary?.answers === true;
      if (canFetch && primary !== undefined && !this.isCut(replica.name, primary.name))
        replica.fetch(primary, 1 + this.random.below(10), this.nowMs);
      else replica.isStreaming = false;
    }
  }

  private breakSomething(): void {
    this.nextFaultMs = this.nowMs + this.random.between(200, 6_000);
    const forMs = this.random.between(300, 9_000);
    const server = this.random.pick([...this.servers] as [SimulatedServer, ...SimulatedServer[]]);
    const instance = this.instances[this.random.below(this.instances.length)];
    switch (this.random.below(8)) {
      case 0:
      case 1:
        return this.kill(server);
      case 2:
        if (!server.answers) return;
        this.logLine(`${server.name} is paused for ${Math.round(forMs)} ms`);
        server.isPaused = true;
        this.mail.later(forMs, () => (server.isPaused = false));
        return;
      case 3:
        this.cut(server.name, forMs);
        return;
      case 4:
        this.logLine(`${instance?.name} is killed`);
        return instance?.crash(this.random.between(100, 3_000));
      case 5:
        this.logLine(`${instance?.name} is paused for ${Math.round(forMs)} ms`);
        if (instance !== undefined) instance.awakeAtMs = this.nowMs + forMs;
        return;
      case 6:
        // Each instance finds its way back at another time.
        for (const { name } of this.instances) this.cutFromStore(name, this.random.between(300, 9_000));
        return;
      default:
        this.logLine(`the store is unavailable for ${Math.round(forMs)} ms`);
        this.store.isAvailable = false;
        this.mail.later(forMs, () => this.store.returns());
    }
  }

  private get primary(): SimulatedServer {
    return this.servers.find(({ name }) => name === this.disk.memory.primary)!;
  }

  private kill(server: SimulatedServer): void {
    this.logLine(`${server.name} is killed`);
    server.isUp = false;
    server.isPaused = false;
  }

  /** Changes the mode, or lets the primary run without its replicas for a moment, and then kills it. */
  private operate(): void {
    const { operator, primary } = this;
    const { synchronous, epoch, phase } = this.disk.memory;
    if (operator.chance(0.1)) {
      const forMs = operator.between(500, 3_000);
      this.logLine(`${primary.name} is cut off from its replicas, and killed after ${Math.round(forMs)} ms`);
      for (const name of names) this.cuts.set(`${name} ${primary.name}`, this.nowMs + forMs + 500);
      this.mail.later(forMs, () => this.kill(primary));
    }
    if (this.options.changesMode !== true) return;
    // During a promotion, it is too late to guarantee the writes that this promotion loses.
    if (!operator.chance(0.25) || phase === 'failing-over' || epoch !== this.believedEpoch) return;
    const next = synchronous === 'none' ? 'flush' : 'none';
    for (const instance of this.instances) instance.select(next);
    if (this.disk.memory.synchronous !== next) return;
    this.logLine(`the mode becomes ${next}`);
    if (next === 'none') this.guaranteed = this.guaranteedBeforeFlush ?? this.guaranteed;
    else {
      this.guaranteedBeforeFlush = this.guaranteed;
      this.guaranteed = this.guaranteed.union(this.acknowledged);
    }
  }

  private upset(): void {
    const { upsets } = this;
    const server = this.servers[upsets.below(this.servers.length)];
    const service = this.services[upsets.below(this.services.length)];
    if (server !== undefined && upsets.chance(0.4)) {
      const byMs = Math.round(upsets.between(-1, 1) * upsets.pick([3_000, 30_000, 8 * 3_600_000]));
      this.logLine(`the clock of ${server.name} jumps by ${byMs} ms`);
      server.clockOffsetMs += byMs;
    }
    if (service !== undefined && upsets.chance(0.05)) {
      this.logLine(`${service.name} restarts`);
      service.restart();
    }
  }

  private loseRecord(): void {
    this.recordLostAfterMs = Number.POSITIVE_INFINITY;
    this.logLine('the record is lost');
    this.disk.memory = firstMemory(this.options.synchronous);
    for (const instance of this.instances) instance.crash(this.random.between(100, 3_000));
  }

  private cutFromStore(instance: string, forMs: number): void {
    this.logLine(`${instance} is cut off from the store for ${Math.round(forMs)} ms`);
    this.cuts.set(`${instance} store`, this.nowMs + forMs);
  }

  private cut(name: string, forMs: number): void {
    const others = ['failover-1', 'failover-2', 'order', 'account', ...names].filter(
      (other) => other !== name && this.random.chance(0.6),
    );
    this.logLine(`${name} is cut off from ${others.join(', ')} for ${Math.round(forMs)} ms`);
    for (const other of others) {
      this.cuts.set(`${other} ${name}`, this.nowMs + forMs);
      this.cuts.set(`${name} ${other}`, this.nowMs + forMs);
    }
  }

  private isCut(from: string, to: string): boolean {
    return (this.cuts.get(`${from} ${to}`) ?? 0) > this.nowMs;
  }

  /**
   * A service has found the primary of an epoch. The first one checks which writes the promotion has kept.
   */
  private believes(server: SimulatedServer, epoch: number): void {
    if (epoch <= this.believedEpoch) return;
    this.believedEpoch = epoch;
    const kept = new Set(server.log.flatMap((entry) => (entry.kind === 'write' ? [entry.id] : [])));
    const missing = [...this.acknowledged].filter((id) => !kept.has(id));
    for (const id of missing) this.acknowledged.delete(id);
    this.lost += missing.length;
    this.logLine(
      `${server.name} takes writes in epoch ${epoch}; of those acknowledged ${missing.length} are lost`,
    );
    if (missing.some((id) => this.guaranteed.has(id) || this.losslessEpochs.has(epoch)))
      this.broken = `epoch ${epoch} has lost ${missing.length} acknowledged writes`;
  }

  /** After a time without faults, everything must work. */
  private complaint(): string | undefined {
    const { primary, phase } = this.disk.memory;
    if (phase !== 'steady') return `the phase is still ${phase}`;
    const silent = this.services.find((service) => service.primary !== primary);
    if (silent !== undefined) return `${silent.name} has not found the primary`;
    const stray = this.servers.find(({ name, isStreaming }) => name !== primary && !isStreaming);
    if (stray !== undefined) return `${stray.name} does not stream`;
    return undefined;
  }

  private logLine(what: string): void {
    this.happened.push(`${String(this.nowMs).padStart(6)} ms  ${what}`);
  }
}

function firstMemory(synchronous: SynchronousMode): Memory {
  const [primary, ...replicas] = names;
  return {
    epoch: 1,
    primary,
    phase: 'steady',
    mode: 'hot',
    synchronous,
    synchronousReplicas: synchronous === 'none' ? [] : replicas,
    cloneOrders: {},
  };
}
