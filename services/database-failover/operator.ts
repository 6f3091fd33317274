import type { FailoverMode, SynchronousMode } from '#contract/choices.js';
import { Problem } from '#contract/errors/problem.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { timings } from '#protocols/failover/timings.js';
import { selectMode } from '#protocols/failover/protection.js';
import { confirming, isSettled } from '#protocols/failover/synchronous-set.js';
import { describeCluster, type ClusterView } from './domain/describe-cluster.js';
import type { ReplicaLag, ReplicaLags } from './domain/replica-lags.js';
import type { FailoverController, RecordChange } from './failover-controller.js';
import { ServerOrders, type ServerReport } from './server-orders.js';

/** Time for a failover: the lease expires, a replica is chosen, and promoted. */
const failoverTimeoutMs = 30_000;
const inForceTimeoutMs = 10_000;
const lagTimeoutMs = 3_000;
const maxLags = 20;

interface OperatorOptions {
  readonly controller: FailoverController;
  readonly lags: ReplicaLags;
  readonly members: readonly string[];
  /** Runs slower by the factor `patience`. */
  readonly nowMs: () => number;
  readonly patience: number;
  readonly logger: Logger;
}

/** Commands of the operator to the database cluster. The log contains every change, with `audit: true`. */
export class Operator {
  private readonly orders: ServerOrders;

  constructor(private readonly options: OperatorOptions) {
    this.orders = new ServerOrders(options.controller, options.members);
  }

  show(): ClusterView {
    const { controller, lags, members, nowMs, patience } = this.options;
    const { record, failover } = controller;
    const primary = controller.observation(record.primary);
    return describeCluster({
      record,
      members,
      observation: (name) => controller.observation(name),
      leaseLeftMs: failover.lease.leftMs(nowMs()) * patience,
      isLeaseOver: failover.lease.isOver(nowMs()),
      awaited: failover.awaited(nowMs()),
      isEmpty: (name) => this.orders.isEmpty(name),
      confirming: primary === undefined ? 0 : confirming(record, primary),
      lags: lags.list(),
      nowMs: nowMs(),
    });
  }

  /**
   * Commands for the script of a member, as lines of KEY=VALUE.
   * @throws Problem `unknown-member`, `upstream-unavailable`
   */
  async ordersOf(member: string, report: ServerReport): Promise<string> {
    const { members } = this.options;
    if (!members.includes(member))
      throw new Problem('unknown-member', `${member} does not exist. The servers are ${members.join(', ')}.`);
    return this.orders.answer(member, report);
  }

  /**
   * @param force promotes even if that may lose acknowledged writes
   * @throws Problem `unknown-member`, `failover-not-possible`
   */
  async failOver(
    to: string | undefined,
    force = false,
  ): Promise<{ epoch: number; primary: string; tookMs: number }> {
    const { controller } = this.options;
    const { epoch, primary, phase } = controller.record;
    if (to !== undefined) this.requireReplica(to);
    if (phase === 'failing-over')
      throw new Problem('failover-not-possible', `The promotion of ${primary} is in progress`);
    this.audit('failover-ordered', { to, force });
    controller.order(to, force);
    const { failover } = controller;
    const result = await controller.until(() => {
      const { record, refused } = controller;
      if (record.epoch > epoch && record.phase === 'steady') return record;
      if (!controller.isActive || controller.failover !== failover)
        return 'This instance was replaced during the failover: repeat the command';
      return refused;
    }, failoverTimeoutMs);
    if (result === undefined || typeof result === 'string')
      throw new Problem('failover-not-possible', result ?? 'The promotion did not finish in time');
    const tookMs = result.history[0]?.tookMs ?? 0;
    return { epoch: result.epoch, primary: result.primary, tookMs };
  }

  /** @throws Problem `upstream-unavailable` if the record cannot be written */
  async setMode(mode: FailoverMode): Promise<void> {
    this.audit('failover-mode-set', { mode });
    await this.remember({ mode });
  }

  /** @throws Problem `no-primary` for `none` in a waiting cluster; `upstream-unavailable` if the mode was stored, but no primary could apply it */
  async setSynchronous(synchronous: SynchronousMode): Promise<void> {
    const { controller, members } = this.options;
    const awaited = this.show().waiting?.servers ?? [];
    if (synchronous === 'none' && controller.record.synchronous !== 'none' && awaited.length > 0)
      throw new Problem(
        'no-primary',
        `The cluster waits for ${awaited.join(', ')}. No mode ends that wait, because it protects confirmed writes`,
      );
    this.audit('synchronous-set', { synchronous });
    if (controller.record.synchronous !== synchronous)
      await this.remember((record) => selectMode(record, synchronous));
    const setAtMs = this.options.nowMs();
    const done = await controller.until(() => {
      const primary = controller.observation(controller.record.primary);
      const isSeen = primary !== undefined && primary.askedAtMs >= setAtMs;
      const isLeased = controller.leaseContent?.synchronous === synchronous;
      return isSeen && isLeased && isSettled(controller.record, primary, members) ? true : undefined;
    }, inForceTimeoutMs);
    if (done === undefined)
      throw new Problem(
        'upstream-unavailable',
        'The setting is stored, and applies as soon as a primary accepts writes',
      );
  }

  private async remember(change: RecordChange): Promise<void> {
    try {
      await this.options.controller.remember(change, 'by command');
    } catch (error) {
      throw new Problem('upstream-unavailable', 'The record of the database cluster cannot be written now', {
        cause: error,
      });
    }
  }

  /** @throws Problem `unknown-member`, `limit-reached` */
  async addLag(member: string | undefined, lagMs: number, ttlMs: number): Promise<ReplicaLag> {
    const { lags, controller } = this.options;
    const name = member ?? this.lastReplica();
    this.requireReplica(name);
    if (lags.list().length >= maxLags)
      throw new Problem('limit-reached', `At most ${maxLags} lags can exist at the same time`);
    const lag = lags.add(name, lagMs, ttlMs);
    this.audit('replica-lag-added', { ...lag });
    await controller.until(() => this.isDelayed(name, lags.of(name)), lagTimeoutMs);
    return lag;
  }

  /** Removes one lag, or all. @returns the number of removed lags */
  async removeLags(id?: string): Promise<number> {
    const { lags, controller } = this.options;
    const removed = lags.remove(id);
    await Promise.all(
      removed.map(({ member }) =>
        controller.until(() => this.isDelayed(member, lags.of(member)), lagTimeoutMs),
      ),
    );
    return removed.length;
  }

  private isDelayed(name: string, delayMs: number): true | undefined {
    return this.options.controller.observation(name)?.delayMs === delayMs ? true : undefined;
  }

  private requireReplica(name: string): void {
    const { members, controller } = this.options;
    if (!members.includes(name))
      throw new Problem('unknown-member', `${name} does not exist. The servers are ${members.join(', ')}.`);
    if (name === controller.record.primary) throw new Problem('unknown-member', `${name} is the primary`);
  }

  /** Prefers a replica that responds. */
  private lastReplica(): string {
    const { members, controller, nowMs } = this.options;
    const replicas = members.filter((name) => name !== controller.record.primary);
    const reachable = replicas.filter((name) => {
      const seen = controller.observation(name);
      return seen !== undefined && seen.recovering && nowMs() - seen.askedAtMs <= timings.freshMs;
    });
    return reachable.at(-1) ?? replicas.at(-1) ?? '';
  }

  private audit(what: string, detail: Readonly<Record<string, unknown>>): void {
    this.options.logger.info({ audit: true, who: 'admin', what, detail }, what);
  }
}
