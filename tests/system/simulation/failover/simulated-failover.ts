import type { Action, Memory, SynchronousMode } from '#protocols/failover/cluster.js';
import { timings } from '#protocols/failover/timings.js';
import type { Failover } from '#protocols/failover/failover.js';
import { selectMode } from '#protocols/failover/protection.js';
import { confirming, isInForce } from '#protocols/failover/synchronous-set.js';
import type { Mail } from './mail.js';
import type { SimulatedServer } from './server.js';

const timeoutMs = 800;
const tickMs = 50;

/** The wall clock of a server, and the number of its latest renewal. */
interface Reading {
  readonly clockMs: number;
  readonly renewal: number;
}

export interface FailoverWorld {
  readonly servers: readonly SimulatedServer[];
  readonly mail: Mail;
  readonly nowMs: () => number;
  readonly isCut: (server: string) => boolean;
  /** State on disk, or in the store. */
  readonly disk: { readonly memory: Memory };
  /** Returns false if the state cannot be written now. */
  readonly write: (memory: Memory) => boolean;
  readonly newFailover: (members: readonly string[], memory: Memory, nowMs: number) => Failover<Memory>;
  /** Draws the time after which a server's checkpointer has read a changed setting. */
  readonly checkpointerMs: () => number;
  /** Whether the process crashes between its record and the action. */
  readonly diesNow: () => boolean;
}

/** Process of the database failover. It communicates through the mail, and keeps only its disk after a crash. */
export class SimulatedFailover {
  readonly failover: Failover<Memory>;
  isDead = false;
  private readonly nextLookMs = new Map<string, number>();
  private readonly busyUntilMs = new Map<string, number>();
  private readonly actedAtMs = new Map<string, number>();
  private nextTickMs = 0;
  private nextRenewalMs = 0;
  /** The mode in the latest lease that the primary has confirmed. */
  private announced: SynchronousMode | undefined;
  private reading: (Reading & { member: string; askedAtMs: number; readAtMs: number }) | undefined;

  constructor(private readonly world: FailoverWorld) {
    const names = world.servers.map(({ name }) => name);
    this.failover = world.newFailover(names, world.disk.memory, world.nowMs());
  }

  step(): void {
    const nowMs = this.world.nowMs();
    for (const server of this.world.servers)
      if (nowMs >= (this.nextLookMs.get(server.name) ?? 0)) this.observeServer(server);
    if (nowMs < this.nextTickMs) return;
    this.nextTickMs = nowMs + tickMs;
    this.tick();
  }

  /** Like the operator's command. */
  select(synchronous: SynchronousMode): void {
    const memory = { ...this.failover.memory, ...selectMode(this.failover.memory, synchronous) };
    if (!this.isDead && this.world.write(memory)) this.failover.remembered(memory, this.world.nowMs());
  }

  private tick(): void {
    const { nowMs, write, diesNow } = this.world;
    for (let round = 0; round < 10 && !this.isDead; round += 1) {
      const decision = this.failover.decide(nowMs());
      if (decision.kind === 'act') {
        if (decision.renew) this.renew();
        for (const action of decision.actions) this.act(action);
        return;
      }
      if (diesNow()) this.isDead = true;
      else if (write(decision.memory)) {
        this.failover.remembered(decision.memory, nowMs());
        if (diesNow()) this.isDead = true;
      } else {
        if (this.failover.mayContinue(nowMs())) this.renew();
        return;
      }
    }
  }

  private observeServer(server: SimulatedServer): void {
    const { mail, nowMs, isCut } = this.world;
    const askedAtMs = nowMs();
    this.nextLookMs.set(server.name, askedAtMs + timeoutMs);
    const execute = (): ReturnType<SimulatedServer['reportState']> => server.reportState(askedAtMs, nowMs());
    mail.ask(
      server,
      () => isCut(server.name),
      execute,
      (seen) => {
        if (this.isDead || seen === undefined || nowMs() - askedAtMs > timeoutMs) return;
        const before = this.failover.lastOf(server.name)?.askedAtMs ?? Number.NEGATIVE_INFINITY;
        if (askedAtMs > before) this.failover.heard(seen);
        const isCalm = this.failover.lease.leftMs(nowMs()) > 2 * timings.renewMs;
        this.nextLookMs.set(server.name, nowMs() + (isCalm ? 250 : 50));
      },
    );
  }

  /** The statement refers to an earlier reading, so that a late execution cannot extend it. */
  private renew(): void {
    const { mail, nowMs, isCut, disk } = this.world;
    if (nowMs() < this.nextRenewalMs) return;
    const { epoch, primary } = disk.memory;
    const server = this.serverNamed(primary);
    const { reading } = this;
    const isUsable = reading?.member === primary && nowMs() - reading.readAtMs < timings.leaseMs / 3;
    this.nextRenewalMs = nowMs() + (isUsable ? timings.renewMs : tickMs);
    const askedAtMs = nowMs();
    if (isUsable) this.failover.lease.renewing(reading.readAtMs);
    const { synchronous, lacksReplica } = this.leaseContent();
    const execute = (): Reading | undefined => {
      if (server.isReplica) return undefined;
      const isStale = (server.lease?.epoch ?? 0) > epoch;
      if (isUsable && !isStale)
        server.append({
          kind: 'lease',
          epoch,
          primary,
          renewal: (server.lease?.renewal ?? 0) + 1,
          seenRenewal: reading.renewal,
          durationMs: timings.leaseMs,
          expiresAtMs: reading.clockMs + timings.leaseMs,
          lacksReplica,
        });
      return isStale ? undefined : { clockMs: server.clock(nowMs()), renewal: server.lease?.renewal ?? 0 };
    };
    mail.ask(
      server,
      () => isCut(server.name),
      execute,
      (read) => {
        if (this.isDead || read === undefined || nowMs() - askedAtMs > timeoutMs) return;
        if (isUsable) {
          this.failover.renewed(epoch, reading.askedAtMs);
          this.announced = synchronous;
        }
        this.reading = { ...read, member: primary, askedAtMs, readAtMs: nowMs() };
      },
    );
  }

  /** As in `FailoverController.renew`, a mode that is being turned on is announced only once it is in force. */
  private leaseContent(): { synchronous: SynchronousMode; lacksReplica: boolean } {
    const { memory } = this.failover;
    const primary = this.failover.lastOf(memory.primary)!;
    const synchronous =
      this.announced === 'none' && !isInForce(memory, primary) ? 'none' : memory.synchronous;
    return { synchronous, lacksReplica: synchronous !== 'none' && confirming(memory, primary) === 0 };
  }

  private act(action: Action): void {
    const { mail, nowMs, isCut } = this.world;
    const { member: name } = action;
    const server = this.serverNamed(name);
    const seenAtMs = this.failover.lastOf(name)?.askedAtMs ?? Number.NEGATIVE_INFINITY;
    if (nowMs() < (this.busyUntilMs.get(name) ?? 0)) return;
    if (seenAtMs < (this.actedAtMs.get(name) ?? Number.NEGATIVE_INFINITY)) return;
    this.busyUntilMs.set(name, nowMs() + timeoutMs);
    mail.ask(
      server,
      () => isCut(name),
      () => this.execute(server, action),
      () => {
        this.busyUntilMs.set(name, 0);
        this.actedAtMs.set(name, nowMs());
        this.nextLookMs.set(name, 0);
      },
    );
  }

  private execute(server: SimulatedServer, action: Action): void {
    switch (action.type) {
      case 'promote':
        return server.promote(action.epoch);
      case 'open':
        if (server.isReplica) return;
        server.readOnly = false;
        server.keepsFor = this.world.servers.map(({ name }) => name).filter((name) => name !== server.name);
        if (server.epoch < action.epoch)
          server.append({ kind: 'epoch', epoch: action.epoch, primary: server.name });
        return;
      case 'synchronize':
        return server.synchronize(
          action.names,
          action.applies,
          this.world.nowMs(),
          this.world.checkpointerMs(),
        );
      case 'follow':
        server.follows = action.primary;
        return;
      case 'make-read-only':
        server.readOnly = true;
    }
  }

  private serverNamed(name: string): SimulatedServer {
    const server = this.world.servers.find((one) => one.name === name);
    if (server === undefined) throw new Error(`there is no server ${name}`);
    return server;
  }
}
