import type { Transaction } from '#transactions/runtime/transaction-runtime.js';

/**
 * Collects the WAL positions at which the participants have committed their branches, so that the caller can read its
 * own writes from a replica. The positions are not logged. If they are lost, the caller's next read goes to the
 * primary.
 */
export class BranchPositions {
  private readonly byGid = new Map<string, Map<number, string>>();

  note(gid: string, branch: number, position: string): void {
    this.byGid.get(gid)?.set(branch, position);
  }

  /**
   * Returns the result of `run`, and the WAL position of each branch. Positions are returned only if every branch has
   * reported its position, because a partial list could understate the position of a cluster that two branches share.
   * If several callers wait for the same transaction, only the first caller gets the positions.
   */
  async collect<Result>(
    { gid, branches }: Transaction,
    run: () => Promise<Result>,
  ): Promise<[Result, string[]]> {
    if (this.byGid.has(gid)) return [await run(), []];
    const positions = new Map<number, string>();
    this.byGid.set(gid, positions);
    try {
      const result = await run();
      return [result, positions.size === branches.length ? [...positions.values()] : []];
    } finally {
      this.byGid.delete(gid);
    }
  }
}
