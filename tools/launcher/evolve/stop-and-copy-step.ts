import { requireEqual } from '#database/evolve/compare.js';
import { lockTimeoutMs } from '#database/evolve/connections.js';
import { copyRows } from '#database/evolve/stopped-copy.js';
import { blockWrites } from '#database/evolve/write-fence.js';
import type { StepMethod } from './run-step.js';
import { abandonedAfterMs, type StepWork } from './step-work.js';
import { gateTimeoutMs } from './succession.js';
import { untilAborted, type Report } from './waits.js';

/** The method `stop-and-copy`, in the order of its phases: the shop is closed from `stop` to `open`. */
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
    report('the shop is closed');
  }

  async start(report: Report): Promise<void> {
    const { processes, databases } = this.work;
    await processes.startNext(report);
    await untilAborted(processes.warmUpNext(), databases.signal);
  }

  async copy(report: Report): Promise<void> {
    await this.work.closeTargets();
    const { holder, plan } = this.work;
    await blockWrites(holder, plan, lockTimeoutMs);
    await copyRows(holder, plan, (rows) => report(`${rows.toLocaleString('en-US')} rows`));
  }

  async compare(report: Report): Promise<void> {
    await requireEqual(this.work.holder, this.work.plan);
    report('all rows are equal');
  }

  /** The sources have been locked since `copy`. */
  fence(): Promise<void> {
    return this.work.requireSettledOrders();
  }

  switch(): Promise<void> {
    return this.work.fenceAndRecordSwitch();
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
    // A failure within `stop` leaves processes with closed gates.
    await this.work.processes.changeGates({ state: 'open' }, gateTimeoutMs);
    await this.work.undo();
  }
}
