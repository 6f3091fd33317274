/** State of a branch at its participant. The first one means that no message has arrived. */
export const branchStates = ['untouched', 'prepared', 'tried', 'applied', 'refused', 'cancelled'] as const;
export type BranchState = (typeof branchStates)[number];

/** Receives all changes at participants, and checks the invariants. */
export interface Watch {
  branchChanged(branch: number, gid: number, from: BranchState, to: BranchState): void;
  /** Runs before a cancel or an abort is acknowledged. */
  undoneAnswered(branch: number, gid: number): void;
  termUsed(branch: number, term: number, known: number): void;
}
