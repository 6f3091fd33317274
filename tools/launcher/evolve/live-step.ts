import { setTimeout as delay } from 'node:timers/promises';

import { requireEqual } from '#database/evolve/compare.js';
import { lockSources, lockTargets, openTargets } from '#database/evolve/write-block.js';
import { LiveCopy } from './live-copy.js';
import type { StepMethod } from './run-step.js';
import { abandonedAfterMs, type StepWork } from './step-work.js';
import { gateTimeoutMs } from './succession.js';
import { SmokeTest } from './smoke-test.js';
import { Late, untilAborted, type Report } from './waits.js';

/**
 * The longest time for which requests are held. A pause that has not reached the switch by then is abandoned, and tried
 * again later. `postgres.patience` multiplies it.
 */
const maxPauseMs = 1_200;
/**
 * The minimum time between turning off HTTP keep-alive and the first reload of nginx. It lets clients close their idle
 * connections, which a reload would reset.
 */
const keepAliveEndMs = 1_000;
/**
 * How many of the newest rows of each table are compared again just before the switch. The number is fixed, so that the
 * length of the pause does not depend on the amount of data.
 */
const maxRecomparedRows = 500;
/**
 * The delay before the clean-up. The first orders in the new processes are slow, and should not have to compete with
 * the clean-up for CPU time.
 */
const firstOrdersMs = 1_500;

/**
 * Implements the method `live`, which holds requests for a short pause instead of failing them. The public methods are
 * the phases of a step, in the order in which they run.
 */
export class LiveStep implements StepMethod {
  private readonly liveCopy: LiveCopy;
  private readonly beganAtMs = performance.now();
  /**
   * True once nginx runs without its overload limits. With the limits, nginx would mistake the requests that are held
   * during a pause for overload.
   */
  private isUnlimited = false;
  /**
   * Reloads nginx with an already validated configuration that routes to the new processes. `pause` sets this function,
   * and the first attempt of `open` uses and clears it.
   */
  private turnFrontDoor: (() => Promise<void>) | undefined;

  constructor(private readonly work: StepWork) {
    this.liveCopy = new LiveCopy(work.shop, work.databases, work.step.next);
  }

  prepare(): Promise<void> {
    return this.work.prepare();
  }

  async start(report: Report): Promise<void> {
    const { shop, databases, processes, step } = this.work;
    await processes.startNext(report);
    await new SmokeTest(shop, databases, step.next).warmUp();
  }

  async copy(report: Report): Promise<void> {
    await this.work.closeTargets();
    await this.liveCopy.start(this.work.plan, report);
  }

  /**
   * Compares all rows of the sources and the targets. While the shop writes, the targets lag behind the sources, so a
   * snapshot of each database is taken during a short pause. The slow comparison then reads these snapshots while the
   * shop serves traffic again.
   */
  async compare(report: Report): Promise<void> {
    const { databases, plan } = this.work;
    const all = [...plan.sources, ...plan.targets];
    await databases.use(async (snapshots) => {
      await this.approachPause(report);
      await snapshots.inEach(all, () => 'BEGIN ISOLATION LEVEL REPEATABLE READ');
      await this.closeGates();
      await this.lockAndCatchUp();
      await snapshots.inEach(all, () => 'SELECT');
      await this.release();
      await requireEqual(snapshots, plan);
    });
    report('all rows are equal');
  }

  async pause(report: Report): Promise<void> {
    const { work } = this;
    await work.settleOrders(abandonedAfterMs);
    // Warm up the new processes now, because their idle database connections may have closed during a long copy.
    await untilAborted(work.processes.warmUpNext(), work.databases.signal);
    await this.approachPause(report);
    this.turnFrontDoor = await work.shop.frontDoor.prepareUnlimited(work.step.next);
    await this.closeGates();
    await this.inTime('the half-done orders', work.settleOrders(0));
  }

  /** Locks the source tables against writes, waits until the targets have caught up, and makes the final checks. */
  async fence(): Promise<void> {
    const { holder, plan } = this.work;
    await this.lockAndCatchUp();
    await this.inTime('the comparison', requireEqual(this.liveCopy.connections, plan, maxRecomparedRows));
    await this.inTime('a reader of the copy', lockTargets(holder, plan, this.leftMs));
    await this.work.requireSettledOrders();
  }

  switch(): Promise<void> {
    return this.work.blockSourcesAndRecordSwitch();
  }

  async open(): Promise<void> {
    const { work, turnFrontDoor } = this;
    this.turnFrontDoor = undefined;
    // The fast path relies on the locks that were taken on the targets before the switch. When `open` is retried, these
    // locks are gone, so use the slower `openNextSide`, which does not need them.
    if (turnFrontDoor === undefined) await work.openNextSide();
    else {
      await openTargets(work.holder, work.plan.targets);
      await turnFrontDoor();
    }
    await work.processes.changeGates({ state: 'forwarding', port: work.shop.site.port }, gateTimeoutMs);
    work.endPause();
    work.processes.takeOver();
  }

  async 'clean-up'(): Promise<void> {
    const { work } = this;
    await Promise.all([work.holder.close(), this.liveCopy.close()]);
    if (work.plan.targets.length > 0) await delay(firstOrdersMs);
    await work.cleanUp();
    // Reload nginx with its normal configuration, which restores the overload limits.
    await work.shop.frontDoor.serve(work.step.next);
  }

  async release(): Promise<void> {
    const { work } = this;
    await work.holder.close();
    if (work.pausedAtMs !== undefined) await work.processes.changeGates({ state: 'open' }, gateTimeoutMs);
    work.endPause();
    await this.liveCopy.close();
  }

  async undo(): Promise<void> {
    await this.release();
    await this.work.undo();
  }

  /** Does as much work as possible before requests are held, so that the pause stays short. */
  private async approachPause(report: Report): Promise<void> {
    const { shop, databases, holder, plan } = this.work;
    if (!this.isUnlimited) {
      await delay(Math.max(0, this.beganAtMs + keepAliveEndMs - performance.now()));
      const apply = await shop.frontDoor.prepareUnlimited(shop.current);
      await apply();
      await untilAborted(shop.frontDoor.awaitFormerWorkers(), databases.signal);
      this.isUnlimited = true;
    }
    // This empty query opens the connections that will take the locks.
    await holder.inEach([...plan.sources, ...plan.targets], () => 'SELECT');
    await this.liveCopy.catchUp(plan, { report });
  }

  /** Begins a pause: the old processes hold new requests at their gates, and finish the requests in flight. */
  private async closeGates(): Promise<void> {
    const { work } = this;
    work.pausedAtMs = performance.now();
    const forMs = Math.round(gateTimeoutMs * work.step.from.postgres.patience);
    if (!(await work.processes.changeGates({ state: 'closed', forMs }, this.leftMs)))
      throw new Late('A pause was too short for the requests in flight to end.');
  }

  private async lockAndCatchUp(): Promise<void> {
    const { holder, plan } = this.work;
    await this.inTime('the transactions in flight', lockSources(holder, plan, this.leftMs));
    await this.inTime(
      'the copy',
      this.liveCopy.catchUp(plan, { deadlineMs: performance.now() + this.leftMs }),
    );
  }

  private async inTime(what: string, work: Promise<void>): Promise<void> {
    const isDone = await Promise.race([work.then(() => true), delay(this.leftMs, false, { ref: false })]);
    if (!isDone) throw new Late(`A pause was too short for ${what}.`);
  }

  /** The time that is left until the current pause must be abandoned. */
  private get leftMs(): number {
    const { pausedAtMs = 0, step } = this.work;
    return Math.max(1, Math.round(pausedAtMs + maxPauseMs * step.from.postgres.patience - performance.now()));
  }
}
