import { awaitedMembers, beginEpoch, choosePrimary, type Command } from './choose-primary.js';
import { compareProgress, type Action, type Memory, type Seen } from './cluster.js';
import { timings } from './timings.js';
import { Lease } from './lease.js';
import { assumeSet, protectionOf, relyOnPrimary } from './protection.js';
import { StrayReplicas } from './stray-replicas.js';
import { isInForce, SynchronousSet } from './synchronous-set.js';

export type Decision<M extends Memory> =
  /** State to write to disk. `remembered` confirms it, and no other action happens before. */
  | { readonly kind: 'remember'; readonly memory: M; readonly why: string }
  | {
      readonly kind: 'act';
      readonly actions: readonly Action[];
      /** Whether the primary may get a lease, or a longer one. */
      readonly renew: boolean;
      /** Reason why a command was cancelled. */
      readonly refused?: string;
    };

interface PendingCommand extends Command {
  readonly waitingUntilMs: number;
}

/**
 * Decides which server is the primary. A decision depends only on the record on disk and the current answers
 * of the members, so it continues after a crash of the database failover. At most one server is a valid
 * primary: the lease of the old one expires before the choice of another, and the choice is on disk before
 * any action.
 */
export class Failover<M extends Memory> {
  readonly lease: Lease;
  private readonly seen = new Map<string, Seen>();
  /** Start of the time since which a member has reported without interruption that it is a primary. */
  private readonly primarySinceMs = new Map<string, number>();
  private readonly strays: StrayReplicas;
  private readonly set: SynchronousSet;
  private command: PendingCommand | undefined;
  private chosenAtMs: number;
  private decidedAtMs: number;
  /** Start of the uninterrupted decisions. */
  private awakeSinceMs: number;
  /**
   * True if the latest decision has chosen a new primary. That choice may be written to the cluster record at any
   * moment, so `mayContinue` must not let the old primary continue.
   */
  private hasChosenSuccessor = false;
  private overloadedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly members: readonly string[],
    private current: M,
    nowMs: number,
  ) {
    this.lease = new Lease(nowMs);
    this.set = new SynchronousSet(members);
    this.strays = new StrayReplicas(members);
    this.chosenAtMs = nowMs;
    this.decidedAtMs = nowMs;
    this.awakeSinceMs = nowMs;
  }

  get memory(): M {
    return this.current;
  }

  /** Latest response of a member, of any age. */
  lastOf(name: string): Seen | undefined {
    return this.seen.get(name);
  }

  heard(seen: Seen): void {
    const before = this.seen.get(seen.name);
    const isObservedWithoutGap = before !== undefined && seen.askedAtMs - before.askedAtMs <= timings.freshMs;
    if (seen.recovering) this.primarySinceMs.delete(seen.name);
    else if (!isObservedWithoutGap || !this.primarySinceMs.has(seen.name))
      this.primarySinceMs.set(seen.name, seen.askedAtMs);
    this.seen.set(seen.name, seen);
  }

  /** Reports that a member runs, but has answered with an error instead of its state. */
  rejected(name: string, nowMs: number): void {
    this.strays.rejected(name, nowMs);
  }

  /** Reports the time of the latest sign that a machine is overloaded, such as a slow response. */
  overloaded(atMs: number): void {
    this.overloadedUntilMs = atMs + timings.overloadMs;
  }

  /** Confirms that the state is on disk. */
  remembered(memory: M, nowMs: number): void {
    if (memory.epoch !== this.current.epoch) {
      this.lease.end();
      this.command = undefined;
      this.chosenAtMs = nowMs;
      this.strays.beginEpoch();
    }
    for (const [name, order] of Object.entries(memory.cloneOrders))
      if (order !== this.current.cloneOrders[name]) this.strays.cloneOrdered(name, nowMs);
    this.current = memory;
  }

  /** Confirms a renewal of the lease of `epoch`. */
  renewed(epoch: number, askedAtMs: number): void {
    if (epoch === this.current.epoch) this.lease.renewed(askedAtMs);
  }

  /**
   * Requests a failover from a primary that may be healthy. Its lease is no longer renewed. Ignored during a
   * failover.
   *
   * @param isForced see `Command.isForced`
   */
  order(to: string | undefined, nowMs: number, isForced = false): void {
    if (this.current.phase === 'failing-over') return;
    const waitingUntilMs = Math.max(nowMs, this.lease.overAtMs) + timings.commandMs;
    this.command = { to, askedAtMs: nowMs, isForced, waitingUntilMs };
  }

  /** While no server has a lease, returns the silent members without which a promotion could lose acknowledged writes. */
  awaited(nowMs: number): string[] {
    const { current: memory, members, seen, lease } = this;
    if (!lease.isOver(nowMs) || memory.phase === 'failing-over') return [];
    const leaseOverAtMs = Number.NEGATIVE_INFINITY;
    return awaitedMembers({ memory, members, seen, command: undefined, leaseOverAtMs, nowMs });
  }

  decide(nowMs: number): Decision<M> {
    if (nowMs - this.decidedAtMs > timings.freshMs) this.awakeSinceMs = nowMs;
    this.decidedAtMs = nowMs;
    const later = this.findLaterEpoch(nowMs);
    if (later !== undefined) return later;
    const decision = this.decideOnPrimary(nowMs);
    this.hasChosenSuccessor = decision.kind === 'remember' && decision.memory.epoch !== this.current.epoch;
    if (decision.kind === 'remember') return decision;
    const stray = decision.renew ? this.findStray(nowMs) : undefined;
    if (stray !== undefined) return stray;
    const demotions = this.fresh(nowMs)
      .filter(({ name, recovering, readOnly }) => !recovering && !readOnly && name !== this.current.primary)
      .map(({ name }): Action => ({ type: 'make-read-only', member: name }));
    return { ...decision, actions: [...demotions, ...decision.actions] };
  }

  /**
   * Whether the same primary may continue while the record cannot be written. Nothing else can be decided then, and
   * nothing else has to be.
   */
  mayContinue(nowMs: number): boolean {
    const primary = this.freshOf(this.current.primary, nowMs);
    const { phase, epoch } = this.current;
    if (phase === 'failing-over' || this.command !== undefined || primary === undefined) return false;
    if (this.hasChosenSuccessor || this.mustGiveWay(nowMs)) return false;
    return !primary.recovering && !primary.readOnly && primary.epoch === epoch;
  }

  /**
   * A decision is on disk before any server knows it. So a server with a later epoch shows that the record was lost, for
   * example with the pod of the database failover. The tables of that server then replace it.
   */
  private findLaterEpoch(nowMs: number): Decision<M> | undefined {
    const [latest] = this.fresh(nowMs).sort((one, other) => other.epoch - one.epoch);
    if (latest?.epochPrimary === undefined || latest.epoch <= this.current.epoch) return undefined;
    const { name, epoch, epochPrimary: primary } = latest;
    const assumed = assumeSet(this.current.synchronous, this.members, primary);
    // The doubt that the replicas have all writes also applies to the primary that the tables name.
    const synchronousReplicas =
      protectionOf(this.current) === 'primary-only'
        ? relyOnPrimary({ primary, synchronousReplicas: assumed })
        : assumed;
    const change = { epoch, primary, phase: 'steady' as const, synchronousReplicas };
    return this.remember(change, `the record was lost, and ${name} knows epoch ${epoch}`);
  }

  private decideOnPrimary(nowMs: number): Decision<M> {
    const primary = this.freshOf(this.current.primary, nowMs);
    // After a pause of the database failover itself, missing responses say nothing about the members.
    const isOver = this.lease.isOver(nowMs) && nowMs >= this.awakeSinceMs + timings.returnMs;
    if (this.current.phase === 'failing-over') return this.goOn(primary, nowMs);
    if (this.command !== undefined || this.mustGiveWay(nowMs))
      return isOver ? this.replace(nowMs) : act([], false);
    if (!isOver || this.mayReturn(primary, nowMs) || this.mayBeStarved(nowMs))
      return this.care(primary, nowMs);
    return this.current.mode === 'cold' ? act([], false) : this.replace(nowMs);
  }

  /**
   * True if the primary accepts no new connections, and a replica could replace it. The primary's open sessions can
   * still write, so its lease must expire before the failover. If no replica could replace it, the primary keeps its
   * lease, because serving only the open sessions is better than serving nothing.
   */
  private mustGiveWay(nowMs: number): boolean {
    const { current: memory, members, seen } = this;
    if (memory.mode === 'cold' || seen.get(memory.primary)?.refusesConnections !== true) return false;
    if (this.mayBeStarved(nowMs)) return false;
    const ifLeaseWereOver = { memory, members, seen, leaseOverAtMs: Number.NEGATIVE_INFINITY, nowMs };
    return choosePrimary({ ...ifLeaseWereOver, command: undefined }).kind === 'chosen';
  }

  /**
   * A primary that responds again has time to renew its lease: a single slow response must not cause a
   * failover.
   */
  private mayReturn(primary: Seen | undefined, nowMs: number): boolean {
    if (primary === undefined || primary.recovering) return false;
    const sinceMs = Math.max(this.lease.overAtMs, this.primarySinceMs.get(primary.name) ?? nowMs);
    return this.current.mode === 'cold' || nowMs < sinceMs + timings.returnMs;
  }

  /**
   * True if an overload can explain the primary's silence. A crash closes the connections of the replicas, so a crashed
   * primary is replaced without this delay. Waiting is always safe, because the lease expires regardless.
   */
  private mayBeStarved(nowMs: number): boolean {
    if (nowMs >= Math.min(this.overloadedUntilMs, this.lease.overAtMs + timings.overloadMs)) return false;
    const { primary } = this.current;
    return this.fresh(nowMs).some(({ name, recovering, streaming, follows }) =>
      name === primary ? !recovering : streaming && follows === primary,
    );
  }

  /** Continues a promotion, including one from before a restart of the database failover. */
  private goOn(primary: Seen | undefined, nowMs: number): Decision<M> {
    if (primary?.recovering === true) {
      if (this.couldBeOvertaken(primary, nowMs)) return act(this.followers(primary, nowMs), false);
      const { name: member, timeline } = primary;
      const promotion: Action = { type: 'promote', member, epoch: this.current.epoch, timeline };
      return act([this.prepareReplica(primary) ?? promotion], false);
    }
    if (primary !== undefined) return this.care(primary, nowMs);
    const heardAtMs = this.seen.get(this.current.primary)?.askedAtMs ?? this.chosenAtMs;
    const silentSinceMs = Math.max(this.lease.overAtMs, heardAtMs, this.chosenAtMs, this.awakeSinceMs);
    // The member may hold a lease that is not recorded. While it can return, no other member is promoted.
    if (nowMs < silentSinceMs + timings.promotionMs) return this.care(undefined, nowMs);
    return this.replace(nowMs);
  }

  /**
   * A former primary that still runs keeps writing its log, even if it is read-only. A replica that gets more of that
   * log than the successor cannot follow the successor, and commits would wait for its clone. So the other replicas
   * leave the former primary before the promotion, and the successor catches up with them.
   */
  private couldBeOvertaken(successor: Seen, nowMs: number): boolean {
    if (!successor.streaming || nowMs >= this.chosenAtMs + timings.leaveMs) return false;
    return this.fresh(nowMs)
      .filter(({ name, recovering }) => recovering && name !== successor.name)
      .some(
        (other) =>
          other.follows !== successor.name || other.streaming || compareProgress(other, successor) > 0,
      );
  }

  private care(primary: Seen | undefined, nowMs: number): Decision<M> {
    const last = primary ?? this.seen.get(this.current.primary);
    const { epoch, phase, losslessEpoch } = this.current;
    const isOpen = last !== undefined && !last.recovering && last.epoch === epoch && !last.readOnly;
    const renew = isOpen && (phase !== 'failing-over' || isInForce(this.current, last));
    if (primary === undefined || primary.recovering) return act([], renew);
    if (phase !== 'steady' && this.lease.leftMs(nowMs) > 0)
      return this.remember({ phase: 'steady', losslessEpoch: undefined }, 'the primary takes writes');
    const others = this.members.filter((name) => name !== primary.name);
    if (!isOpen || others.some((name) => !primary.sending.keepsFor.includes(name)))
      return act(
        [{ type: 'open', member: primary.name, epoch, ...(losslessEpoch === epoch && { isLossless: true }) }],
        renew,
      );
    const change = this.set.next(this.current, primary);
    if (change?.kind === 'remember')
      return this.remember({ synchronousReplicas: change.synchronousReplicas }, 'the synchronous replicas');
    const { name: member } = primary;
    const actions: Action[] =
      change === undefined
        ? []
        : [{ type: 'synchronize', member, names: change.names, applies: change.applies }];
    return act([...actions, ...this.followers(primary, nowMs)], renew);
  }

  private followers(primary: Seen, nowMs: number): Action[] {
    return this.fresh(nowMs)
      .filter(({ name, recovering }) => recovering && name !== primary.name)
      .flatMap((replica): Action | Action[] =>
        replica.follows === primary.name
          ? (this.prepareReplica(replica) ?? [])
          : { type: 'follow', member: replica.name, primary: primary.name },
      );
  }

  /**
   * In a synchronous mode, a replica names its own synchronous replicas before its promotion, as in Patroni. So a new
   * primary has no moment in which its commits do not wait. Doing this early keeps it out of the failover's time.
   */
  private prepareReplica({ name: member, sending }: Seen): Action | undefined {
    const { synchronous } = this.current;
    if (synchronous === 'none' || sending.names.length > 0) return undefined;
    const names = this.members.filter((name) => name !== member);
    return { type: 'synchronize', member, names, applies: synchronous === 'remote_apply' };
  }

  /** The lease has expired for all processes. */
  private replace(nowMs: number): Decision<M> {
    const { command, current } = this;
    const old = this.freshOf(current.primary, nowMs);
    if (command !== undefined && old?.recovering === false && command.place === undefined) {
      // A server with a stopped postmaster cannot be made read-only, so do not wait for that. This is safe once
      // the lease has expired, because no process then acknowledges a write on that server.
      const isQuiet = old.refusesConnections === true && old.askedAtMs >= this.lease.overAtMs;
      if (!old.readOnly && !isQuiet) return act([{ type: 'make-read-only', member: old.name }], false);
      this.command = { ...command, place: old.lsn };
    }
    const { members, seen } = this;
    const input = { memory: current, members, seen, leaseOverAtMs: this.lease.overAtMs, nowMs };
    const choice = choosePrimary({ ...input, command: this.command });
    if (choice.kind === 'chosen') return this.remember(beginEpoch(current, choice), choice.why);
    if (this.command !== undefined) {
      if (nowMs < this.command.waitingUntilMs) return act([], false);
      this.command = undefined;
      this.primarySinceMs.set(current.primary, nowMs);
      return { kind: 'act', actions: [], renew: false, refused: choice.why };
    }
    const isStuck = nowMs >= this.lease.overAtMs + timings.stuckMs;
    if (isStuck && current.phase !== 'stuck') return this.remember({ phase: 'stuck' }, choice.why);
    // No replica can replace the primary, and the primary responds: it continues.
    return old?.recovering === false && !this.mustGiveWay(nowMs) ? this.care(old, nowMs) : act([], false);
  }

  private findStray(nowMs: number): Decision<M> | undefined {
    const primary = this.freshOf(this.current.primary, nowMs);
    if (primary === undefined) return undefined;
    const stray = this.strays.find(primary, this.fresh(nowMs), nowMs, nowMs < this.overloadedUntilMs);
    if (stray === undefined) return undefined;
    const { cloneOrders } = this.current;
    const order = (cloneOrders[stray.name] ?? 0) + 1;
    return this.remember({ cloneOrders: { ...cloneOrders, [stray.name]: order } }, stray.why);
  }

  private remember(change: Partial<Memory>, why: string): Decision<M> {
    return { kind: 'remember', memory: { ...this.current, ...change }, why };
  }

  private fresh(nowMs: number): Seen[] {
    return [...this.seen.values()].filter(({ askedAtMs }) => nowMs - askedAtMs <= timings.freshMs);
  }

  private freshOf(name: string, nowMs: number): Seen | undefined {
    return this.fresh(nowMs).find((seen) => seen.name === name);
  }
}

function act<M extends Memory>(actions: readonly Action[], renew: boolean): Decision<M> {
  return { kind: 'act', actions, renew };
}
