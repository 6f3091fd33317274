import { dropSubscriptions } from '#database/evolve/logical-replication.js';
import { LiveCopy } from './live-copy.js';
import type { StepMethod } from './run-step.js';
import type { StepWork } from './step-work.js';
import type { Report } from './waits.js';

/**
 * Implements the method `unfenced`, which shows what happens without a write block: the old processes keep writing
 * after the copy has ended, so orders are lost. The methods of this class are the phases of a step, in the order in
 * which they run.
 */
export class UnfencedStep implements StepMethod {
  private readonly liveCopy: LiveCopy;

  constructor(private readonly work: StepWork) {
    this.liveCopy = new LiveCopy(work.shop, work.databases, work.step.next);
  }

  prepare(): Promise<void> {
    return this.work.prepare();
  }

  async start(report: Report): Promise<void> {
    await this.work.processes.startNext(report);
    await this.work.processes.warmUpNext();
  }

  async copy(report: Report): Promise<void> {
    await this.work.closeTargets();
    await this.liveCopy.start(this.work.plan, report);
    await this.liveCopy.catchUp(this.work.plan, { report });
  }

  async switch(): Promise<void> {
    const { databases, plan } = this.work;
    await databases.use((connections) => dropSubscriptions(connections, plan.targets));
    this.work.recordSwitch();
  }

  async open(): Promise<void> {
    await this.work.openNextSide();
    this.work.processes.takeOver();
  }

  async 'clean-up'(): Promise<void> {
    await this.liveCopy.close();
    await this.work.cleanUp();
  }

  async undo(): Promise<void> {
    await this.liveCopy.close();
    await this.work.undo();
  }
}
