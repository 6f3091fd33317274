import { requireEqual } from '#database/evolve/compare.js';
import { lockTimeoutMs } from '#database/evolve/connections.js';
import { copyRows } from '#database/evolve/stopped-copy.js';
import { lockSources } from '#database/evolve/write-block.js';
import type { StepMethod } from './run-step.js';
import { abandonedAfterMs, type StepWork } from './step-work.js';
import { gateTimeoutMs } from './succession.js';
import { untilAborted, type Report } from './waits.js';

/**
 * Implements the method `stop-and-copy`, in which the shop is down from the phase `stop` to the phase `open`. The
 * methods of this class are the phases of a step, in the order in which they run.
 */
export class StopAndCopyStep implements StepMethod {
  constructor(private readonly work: StepWork) {}

  prepare(): Promise<void> {
    return this.work.prepare();
  }

  async stop(report: Report): Promise<void> {
    const { work } = this;
    await work.settleOrders(abandonedAfterMs);
    work.pausedAtMs = performance.now();
    if (work.shardsToSettle.length > 0) {
      await work.processes.changeGates({ state: 'closed', forMs: 10 * gateTimeoutMs }, gateTimeoutMs);
      await work.settleOrders(0);
    }
    await work.processes.stopFormer();
    report('the downtime has begun');
  }

  async start(report: Report): Promise<void> {
    const { processes, databases } = this.work;
    await processes.startNext(report);
    await untilAborted(processes.warmUpNext(), databases.signal);
  }

  async copy(report: Report): Promise<void> {
    await this.work.closeTargets();
    const { holder, plan } = this.work;
    await lockSources(holder, plan, lockTimeoutMs);
    await copyRows(holder, plan, (rows) => report(`${rows.toLocaleString('en-US')} rows`));
  }

  async compare(report: Report): Promise<void> {
    await requireEqual(this.work.holder, this.work.plan);
    report('all rows are equal');
  }

  /**
   * Only checks that no PENDING order is left that the next stage's coordinator would have no record of. It takes no
   * locks, because the phase `copy` has already locked the source tables.
   */
  fence(): Promise<void> {
    return this.work.requireSettledOrders();
  }

  switch(): Promise<void> {
    return this.work.blockSourcesAndRecordSwitch();
  }

  async open(): Promise<void> {
    await this.work.openNextSide();
    this.work.endPause();
    this.work.processes.takeOver();
  }

  'clean-up'(): Promise<void> {
    return this.work.cleanUp();
  }

  async undo(): Promise<void> {
    // If the phase `stop` has failed, the old processes may still be holding requests, so open their gates.
    await this.work.processes.changeGates({ state: 'open' }, gateTimeoutMs);
    await this.work.undo();
  }
}
