import pg from 'pg';
import type { Logger } from '#service-kit/logging/logger.js';
import type { ClusterRecord } from '#database/postgres/cluster-record.js';
import type { Action } from '#protocols/failover/cluster.js';
import { timings } from '#protocols/failover/timings.js';
import { Failover } from '#protocols/failover/failover.js';
import { confirming, isInForce } from '#protocols/failover/synchronous-set.js';
import { LeaseKeeper } from './domain/lease-keeper.js';
import type { ReplicaLags } from './domain/replica-lags.js';
import { recordPromotion, type Trouble } from './domain/record-promotion.js';
import type { Member } from './adapters/member.js';
import type { Observation } from './domain/observation.js';

/** Intervals of decisions and observations while the primary is up. */
const calmTickMs = 250;
const lookMs = 250;
const lookAtReplicaMs = 500;
/** Interval of decisions and observations while another instance is active. */
const standbyMs = 1_000;
/** Intervals while the primary may be down. */
const urgentTickMs = 50;
const urgentLookMs = 50;
const repeatMs = 250;
/** Time until the effect of a command must be visible. Then it is repeated. */
const doneForMs = 1_000;
/** Interval of attempts to write the record. */
const rewriteMs = 250;
/** An observation, a renewal or a timer that is this late is a sign of an overloaded machine. */
const overloadDelayMs = 250;
/** Urgent observations pause for this multiple of their own duration, so that they cannot saturate a slow server. */
const restFactor = 4;

/** A function gets the record after all earlier changes. */
export type RecordChange = Partial<ClusterRecord> | ((record: ClusterRecord) => Partial<ClusterRecord>);

interface FailoverControllerOptions {
  readonly members: readonly Member[];
  readonly record: ClusterRecord;
  /** Rejects if the record did not change, or if this is unknown. */
  readonly write: (record: ClusterRecord) => Promise<void>;
  /** Whether this instance may act. Another one may be active instead. */
  readonly isActive: () => boolean;
  readonly lags: ReplicaLags;
  readonly counted: { promotion: (record: ClusterRecord) => void; cloneOrder: (member: string) => void };
  /** Runs slower by the factor `patience`. */
  readonly nowMs: () => number;
  readonly patience: number;
  /** If true, a silent primary gets more time after signs of an overload. Default: false. */
  readonly toleratesOverload?: boolean;
  readonly logger: Logger;
}

/**
 * Makes sure that the cluster has one primary: observes each member, decides, and executes the decisions. The
 * decisions are made in protocols/failover. This class has the clock, the connections and the disk.
 */
export class FailoverController {
  failover: Failover<ClusterRecord>;
  private readonly keeper: LeaseKeeper;
  private readonly observations = new Map<string, Observation>();
  private readonly busy = new Set<string>();
  private readonly actedAtMs = new Map<string, number>();
  /** Time of the latest successful command, by member and kind. */
  private readonly doneAtMs = new Map<string, number>();
  private readonly timers = new Map<string, NodeJS.Timeout>();
  private readonly listeners = new Set<() => void>();
  private trouble: Trouble;
  private refusal: string | undefined;
  private stopped = false;
  private hasFollowed = false;
  private writing: Promise<void> | undefined;
  private rewriteAtMs = 0;
  private overloadedAtMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: FailoverControllerOptions) {
    const { record, nowMs, patience, logger } = options;
    this.failover = this.newFailover(record);
    this.trouble = { sinceMs: nowMs(), why: 'the primary was lost' };
    const book = {
      renewing: ({ readAtMs }: { readAtMs: number }) => {
        // This instance may have been replaced while it read the clock.
        if (!this.options.isActive()) throw new Error('Another instance may be active');
        this.failover.lease.renewing(readAtMs);
      },
      renewed: ({ epoch }: { epoch: number }, { askedAtMs }: { askedAtMs: number }) => {
        this.failover.renewed(epoch, askedAtMs);
        // The reading comes from the previous renewal, which is normally at most two intervals old.
        this.noteDelay(nowMs() - askedAtMs - 2 * timings.renewMs);
        if (epoch === this.record.epoch && this.record.phase !== 'failing-over')
          this.trouble = { sinceMs: nowMs(), why: 'the primary was lost' };
      },
      idle: () => this.tick(),
    };
    this.keeper = new LeaseKeeper(book, nowMs, logger, timings.renewMs / patience);
  }

  get record(): ClusterRecord {
    return this.failover.memory;
  }

  get isActive(): boolean {
    return this.options.isActive();
  }

  /** False until this instance has acted, or has read the record of the active instance. Its own file may be outdated. */
  get hasCurrentRecord(): boolean {
    return this.hasFollowed || this.leaseContent !== undefined;
  }

  /** Content of the primary's lease, as last confirmed. */
  get leaseContent(): LeaseKeeper['confirmed'] {
    return this.keeper.confirmed;
  }

  /** Reason for which the latest command was rejected. */
  get refused(): string | undefined {
    return this.refusal;
  }

  observation(name: string): Observation | undefined {
    return this.observations.get(name);
  }

  start(): void {
    for (const member of this.options.members) void this.watch(member);
    const tick = (): void => {
      this.tick();
      this.schedule('tick', tick, this.pauseMs(calmTickMs, urgentTickMs));
    };
    tick();
  }

  /** Continues from the record of an earlier instance, as after a restart. */
  takeOver(record: ClusterRecord): void {
    this.failover = this.newFailover(record);
    for (const member of this.options.members) void this.watch(member);
    this.tick();
  }

  /** Shows the record of the active instance. */
  follow(record: ClusterRecord): void {
    if (this.options.isActive()) return;
    this.failover.remembered(record, this.options.nowMs());
    this.hasFollowed = true;
  }

  stop(): void {
    this.stopped = true;
    for (const timer of this.timers.values()) clearTimeout(timer);
    for (const member of this.options.members) member.close();
  }

  /** Requests a failover. The record shows its success, and `refused` a rejection. */
  order(to: string | undefined, isForced: boolean): void {
    const { nowMs } = this.options;
    this.refusal = undefined;
    this.trouble = { sinceMs: nowMs(), why: 'by command' };
    this.failover.order(to, nowMs(), isForced);
    this.tick();
  }

  /** Changes the record. It is on disk when this resolves. */
  async remember(change: RecordChange, why: string): Promise<void> {
    while (this.writing !== undefined) await this.writing.catch(() => undefined);
    const before = this.record;
    const record = { ...before, ...(typeof change === 'function' ? change(before) : change) };
    this.writing = this.options.write(record);
    try {
      await this.writing;
    } finally {
      this.writing = undefined;
    }
    this.remembered(before, record, why);
  }

  private remembered(before: ClusterRecord, record: ClusterRecord, why: string): void {
    const { nowMs, logger, counted } = this.options;
    this.failover.remembered(record, nowMs());
    if (record.epoch > before.epoch && this.trouble.why !== why) this.trouble = { ...this.trouble, why };
    const { epoch, primary, phase, synchronous, synchronousReplicas } = record;
    logger.info({ epoch, primary, phase, synchronous, synchronousReplicas, why }, 'remembered');
    for (const [member, order] of Object.entries(record.cloneOrders))
      if (order !== before.cloneOrders[member]) counted.cloneOrder(member);
    if (before.phase === 'failing-over' && phase === 'steady') counted.promotion(record);
  }

  /** Resolves with the first defined result of `find`, or with undefined at the deadline. */
  async until<T>(find: () => T | undefined, timeoutMs: number): Promise<T | undefined> {
    const found = find();
    if (found !== undefined) return found;
    return new Promise((resolve) => {
      const end = (value: T | undefined): void => {
        clearTimeout(timer);
        this.listeners.delete(look);
        resolve(value);
      };
      const look = (): void => {
        const value = find();
        if (value !== undefined) end(value);
      };
      const timer = setTimeout(() => end(undefined), timeoutMs);
      this.listeners.add(look);
    });
  }

  private tick(): void {
    if (this.stopped) return;
    if (this.options.isActive()) this.decide();
    for (const listener of this.listeners) listener();
  }

  private decide(): void {
    const nowMs = this.options.nowMs();
    if (this.options.toleratesOverload === true) this.failover.overloaded(this.overloadedAtMs);
    const canWrite = this.writing === undefined && nowMs >= this.rewriteAtMs;
    const decision = canWrite ? this.failover.decide(nowMs) : undefined;
    if (decision === undefined) {
      if (this.failover.mayContinue(nowMs)) this.renew();
    } else if (decision.kind === 'remember') {
      void this.remember(this.withHistory(decision.memory), decision.why).then(
        () => this.tick(),
        (error: unknown) => {
          this.rewriteAtMs = this.options.nowMs() + rewriteMs;
          this.options.logger.warn({ err: error }, 'the record could not be written');
        },
      );
    } else {
      if (decision.refused !== undefined) this.refusal = decision.refused;
      if (decision.renew) this.renew();
      for (const action of decision.actions) this.act(action);
      this.delayReplicas();
    }
  }

  private newFailover(record: ClusterRecord): Failover<ClusterRecord> {
    const { members, nowMs } = this.options;
    return new Failover(
      members.map(({ name }) => name),
      record,
      nowMs(),
    );
  }

  /** When the new primary accepts writes, the promotion is added to the history. */
  private withHistory(record: ClusterRecord): ClusterRecord {
    if (this.record.phase !== 'failing-over' || record.phase !== 'steady') return record;
    const beganAtLsn = this.observations.get(record.primary)?.beganAtLsn ?? '0/0';
    const { nowMs, patience } = this.options;
    const { why, sinceMs } = this.trouble;
    return recordPromotion(record, { beganAtLsn, why, tookMs: (nowMs() - sinceMs) * patience });
  }

  private renew(): void {
    const { record } = this;
    const member = this.memberNamed(record.primary);
    const primary = this.observations.get(record.primary);
    if (member === undefined || primary === undefined) return;
    // Processes refuse writes if the lease shows a synchronous mode without a replica. So the lease announces that mode
    // only when it is in force. The record has the primary among its synchronous replicas until then.
    const isTurningOn = this.keeper.confirmed?.synchronous === 'none' && !isInForce(record, primary);
    this.keeper.keep(member.lease, {
      epoch: record.epoch,
      synchronous: isTurningOn ? 'none' : record.synchronous,
      synchronousReplicas: confirming(record, primary),
    });
  }

  private act(action: Action): void {
    const what = action.type === 'synchronize' ? `synchronize ${action.names.join(', ')}` : action.type;
    this.use(action.member, what, (member) => member.execute(action));
  }

  /** Sets the delay of each replica. A new database failover has no lags, and resets the delays to 0. */
  private delayReplicas(): void {
    for (const { name } of this.options.members) {
      const seen = this.observations.get(name);
      const wanted = this.options.lags.of(name);
      if (seen === undefined || seen.delayMs === wanted) continue;
      // A primary has no delay. Only a reset matters, for its later role as a replica.
      if (seen.recovering || wanted === 0) this.use(name, 'delay', (member) => member.delay(wanted));
    }
  }

  /**
   * One command for each member at a time. The next one waits until the effect of the last one was observed.
   */
  private use(name: string, what: string, work: (member: Member) => Promise<void>): void {
    const { nowMs, logger } = this.options;
    const member = this.memberNamed(name);
    const seenAtMs = this.observations.get(name)?.askedAtMs ?? Number.NEGATIVE_INFINITY;
    const actedAtMs = this.actedAtMs.get(name) ?? Number.NEGATIVE_INFINITY;
    if (member === undefined || this.busy.has(name) || seenAtMs < actedAtMs) return;
    if (nowMs() - seenAtMs > timings.freshMs) return;
    // A promotion, for example, takes a moment to be visible.
    const repeated = `${name} ${what}`;
    if (nowMs() - (this.doneAtMs.get(repeated) ?? Number.NEGATIVE_INFINITY) < doneForMs) return;
    this.busy.add(name);
    void work(member)
      .then(() => {
        this.doneAtMs.set(repeated, nowMs());
        logger.info({ member: name }, `done: ${what}`);
      })
      .catch((error: unknown) => logger.warn({ err: error, member: name }, `action failed: ${what}`))
      .finally(() => {
        this.busy.delete(name);
        this.actedAtMs.set(name, nowMs());
        void this.watch(member);
      });
  }

  /** Observes a member at regular intervals. */
  private async watch(member: Member): Promise<void> {
    clearTimeout(this.timers.get(member.name));
    let pauseMs = repeatMs;
    try {
      const observation = await member.observe();
      const latestAtMs = this.observations.get(member.name)?.askedAtMs ?? Number.NEGATIVE_INFINITY;
      if (this.stopped || observation.askedAtMs < latestAtMs) return;
      const tookMs = this.options.nowMs() - observation.askedAtMs;
      this.noteDelay(tookMs);
      this.observations.set(member.name, observation);
      this.failover.heard(observation);
      if (this.isActive) member.probeConnections();
      this.tick();
      pauseMs = this.pauseMs(
        this.calmLookMs(member),
        Math.min(lookMs, Math.max(urgentLookMs, restFactor * tookMs)),
      );
    } catch (error) {
      if (error instanceof pg.DatabaseError) this.failover.rejected(member.name, this.options.nowMs());
      this.options.logger.debug({ err: error, member: member.name }, 'a member does not respond');
    }
    this.schedule(member.name, () => void this.watch(member), pauseMs);
  }

  private pauseMs(calmMs: number, urgentMs: number): number {
    if (!this.options.isActive()) return standbyMs;
    return this.isCalm() ? calmMs : urgentMs;
  }

  /** False while writes wait for the lease, or for a replica that can confirm them. */
  private isCalm(): boolean {
    const { record } = this;
    const leftMs = this.failover.lease.leftMs(this.options.nowMs());
    const primary = this.observations.get(record.primary);
    const isConfirmed = record.synchronous === 'none' || (primary && confirming(record, primary) > 0);
    return record.phase === 'steady' && leftMs > 2 * timings.renewMs && isConfirmed === true;
  }

  private calmLookMs({ name }: Member): number {
    return name === this.record.primary ? lookMs : lookAtReplicaMs;
  }

  private memberNamed(name: string): Member | undefined {
    return this.options.members.find((member) => member.name === name);
  }

  private schedule(name: string, work: () => void, delayMs: number): void {
    if (this.stopped) return;
    clearTimeout(this.timers.get(name));
    const dueAtMs = performance.now() + delayMs;
    const run = (): void => {
      this.noteDelay(performance.now() - dueAtMs);
      work();
    };
    this.timers.set(name, setTimeout(run, delayMs));
  }

  private noteDelay(delayMs: number): void {
    if (delayMs >= overloadDelayMs) this.overloadedAtMs = this.options.nowMs();
  }
}
