import { setTimeout as delay } from 'node:timers/promises';

import { requireEqual } from '#database/evolve/compare.js';
import { blockWrites, lockTargets, openTargets } from '#database/evolve/write-fence.js';
import { LiveCopy } from './live-copy.js';
import type { StepMethod } from './run-step.js';
import { abandonedAfterMs, type StepWork } from './step-work.js';
import { gateTimeoutMs } from './succession.js';
import { TrialCustomer } from './trial-customer.js';
import { Late, untilAborted, type Report } from './waits.js';

/** A pause is given up after this time, unless it has reached the switch. `postgres.patience` multiplies it. */
const maxPauseMs = 1_200;
/** Time for the clients to give up their idle connections before the first reload of nginx. */
const keepAliveEndMs = 1_000;
/** Rows of each table that are compared again at the switch. A fixed number keeps the pause independent of the data. */
const maxRecomparedRows = 500;
/** The first orders of the new processes are slow, and must not share the CPU with the removal of the copy. */
const firstOrdersMs = 1_500;

/** The method `live`, in the order of its phases: requests wait for a moment, and none fails. */
export class LiveStep implements StepMethod {
  private readonly liveCopy: LiveCopy;
  private readonly beganAtMs = performance.now();
  /** Whether nginx runs without its limits, since waiting requests are no overload. */
  private isUnlimited = false;
  /** Applies the tested configuration with which nginx turns to the new processes. Only the first `open` has it. */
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
    await new TrialCustomer(shop, databases, step.next).rehearse();
  }

  async copy(report: Report): Promise<void> {
    await this.work.closeTargets();
    await this.liveCopy.start(this.work.plan, report);
  }

  /** Only snapshots of the same state can be equal. A short pause provides them. */
  async compare(report: Report): Promise<void> {
    const { databases, plan } = this.work;
    const all = [...plan.sources, ...plan.targets];
    await databases.use(async (snapshots) => {
      await this.approachPause(report);
      await snapshots.inEach(all, () => 'BEGIN ISOLATION LEVEL REPEATABLE READ');
      await this.closeGates();
      await this.blockAndCatchUp();
      await snapshots.inEach(all, () => 'SELECT');
      await this.release();
      await requireEqual(snapshots, plan);
    });
    report('all rows are equal');
  }

  async pause(report: Report): Promise<void> {
    const { work } = this;
    await work.settleOrders(abandonedAfterMs);
    // Idle connections have closed during a long copy.
    await untilAborted(work.processes.warmUpNext(), work.databases.signal);
    await this.approachPause(report);
    this.turnFrontDoor = await work.shop.frontDoor.prepareUnlimited(work.step.next);
    await this.closeGates();
    await this.inTime('the half-done orders', work.settleOrders(0));
  }

  async fence(): Promise<void> {
    const { holder, plan } = this.work;
    await this.blockAndCatchUp();
    await this.inTime('the comparison', requireEqual(this.liveCopy.connections, plan, maxRecomparedRows));
    await this.inTime('a reader of the copy', lockTargets(holder, plan, this.leftMs));
    await this.work.requireSettledOrders();
  }

  switch(): Promise<void> {
    return this.work.fenceAndRecordSwitch();
  }

  async open(): Promise<void> {
    const { work, turnFrontDoor } = this;
    this.turnFrontDoor = undefined;
    // A repeated attempt has lost the locks on the targets.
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
    // Restores the limits.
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

  /** Does all that would otherwise lengthen the pause. */
  private async approachPause(report: Report): Promise<void> {
    const { shop, databases, holder, plan } = this.work;
    if (!this.isUnlimited) {
      await delay(Math.max(0, this.beganAtMs + keepAliveEndMs - performance.now()));
      const apply = await shop.frontDoor.prepareUnlimited(shop.current);
      await apply();
      await untilAborted(shop.frontDoor.awaitFormerWorkers(), databases.signal);
      this.isUnlimited = true;
    }
    // Opens the connections.
    await holder.inEach([...plan.sources, ...plan.targets], () => 'SELECT');
    await this.liveCopy.catchUp(plan, { report });
  }

  private async closeGates(): Promise<void> {
    const { work } = this;
    work.pausedAtMs = performance.now();
    const forMs = Math.round(gateTimeoutMs * work.step.from.postgres.patience);
    if (!(await work.processes.changeGates({ state: 'closed', forMs }, this.leftMs)))
      throw new Late('A pause was too short for the requests in flight to end.');
  }

  private async blockAndCatchUp(): Promise<void> {
    const { holder, plan } = this.work;
    await this.inTime('the transactions in flight', blockWrites(holder, plan, this.leftMs));
    await this.inTime(
      'the copy',
      this.liveCopy.catchUp(plan, { deadlineMs: performance.now() + this.leftMs }),
    );
  }

  private async inTime(what: string, work: Promise<void>): Promise<void> {
    const isDone = await Promise.race([work.then(() => true), delay(this.leftMs, false, { ref: false })]);
    if (!isDone) throw new Late(`A pause was too short for ${what}.`);
  }

  /** Time that the current pause may still take. */
  private get leftMs(): number {
    const { pausedAtMs = 0, step } = this.work;
    return Math.max(1, Math.round(pausedAtMs + maxPauseMs * step.from.postgres.patience - performance.now()));
  }
}
