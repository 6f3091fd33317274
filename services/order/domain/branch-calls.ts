import type { Branch } from '#transactions/branches/branch.js';
import type { BranchKey } from '#transactions/participant/branch-handler.js';

export type BranchOutcome =
  | { outcome: 'done' }
  | { outcome: 'refused'; code: string }
  /** This call has no effect. An earlier one for the same branch may have. */
  | { outcome: 'not-begun' }
  /** No response: the work was done, was not, or will be done later. */
  | { outcome: 'unknown' };

/** Executes one branch of an order, wherever its data is. Repeated calls have one effect. */
export interface BranchCalls {
  /** Does the work, unless it was done, rejected or undone before. `deadlineAtMs`: epoch milliseconds. */
  apply(key: BranchKey, action: Branch, deadlineAtMs: number): Promise<BranchOutcome>;
  /** Undoes the work, and prevents it from being done later. `code`: the cause. */
  cancel(key: BranchKey, action: Branch, code: string, deadlineAtMs: number): Promise<BranchOutcome>;
}
