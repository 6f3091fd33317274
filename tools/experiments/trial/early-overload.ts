import { defaultMaxP99Ms } from '#load/capacity-search.js';
import type { Request } from '../figures/observation.js';
import type { Step } from '../file/experiment.js';
import { causeOf, isShed, isTimedOut } from './idle-estimates.js';

/** The shop is overloaded once the affected requests reach both this count and this share. */
const minAffected = { count: 10, share: 0.1 } as const;

/** Detects during the load that a shop is overloaded before the first step of the timeline. */
export class EarlyOverload {
  isDetected = false;
  private readonly firstStepMs: number;
  private requests = 0;
  private affected = 0;

  constructor(
    steps: readonly Pick<Step, 'atMs'>[],
    private readonly onDetected?: () => void,
  ) {
    // Without a timeline, an overload is the subject of the experiment.
    this.firstStepMs = steps.length === 0 ? 0 : Math.min(...steps.map(({ atMs }) => atMs));
  }

  add(ended: readonly Request[]): void {
    if (this.isDetected) return;
    const early = ended.filter(({ dueMs }) => dueMs < this.firstStepMs);
    this.requests += early.length;
    this.affected += early.filter((request) => this.isAffected(request)).length;
    this.isDetected = this.affected >= Math.max(minAffected.count, minAffected.share * this.requests);
    if (this.isDetected) this.onDetected?.();
  }

  /** Delays and failures after the first step do not count, because the step may have caused them. */
  private isAffected(request: Request): boolean {
    const { dueMs, doneMs, outcome } = request;
    if (Math.min(doneMs, this.firstStepMs) - dueMs > defaultMaxP99Ms) return true;
    if (outcome === 'success' || doneMs >= this.firstStepMs) return false;
    return isShed(causeOf(request)) || isTimedOut(causeOf(request));
  }
}
