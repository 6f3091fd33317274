import type { EpochStarts } from './server-probe.js';
import { endOfEpoch } from './timelines.js';

/** The epochs in the log of a cluster, as its servers have reported them. `Members` describes the questions. */
export class EpochHistory {
  private readonly starts = new Map<number, bigint>();
  /** The epochs that began with a synchronous failover. */
  private readonly lossless = new Set<number>();
  /** The epochs that began with a restore. */
  private readonly restores = new Set<number>();

  get latest(): number {
    return Math.max(0, ...this.starts.keys());
  }

  add(starts: EpochStarts): void {
    for (const [epoch, beganAt, isLossless, isRestore] of starts) {
      this.starts.set(epoch, beganAt);
      if (isLossless === true) this.lossless.add(epoch);
      if (isRestore === true) this.restores.add(epoch);
    }
  }

  endOf(epoch: number): bigint | undefined {
    return endOfEpoch(this.starts, epoch);
  }

  /** Restored data has no start of the epochs that came after it, and before the restore. */
  wasReplaced(epoch: number): boolean {
    if (epoch === 0 || this.starts.has(epoch)) return false;
    return this.restores.has(Math.min(...this.starts.keys().filter((later) => later > epoch)));
  }

  wasKeptWhole(epoch: number): boolean {
    const end = this.endOf(epoch);
    return [...this.starts].every(
      ([later, beganAt]) => later <= epoch || beganAt !== end || this.lossless.has(later),
    );
  }
}
