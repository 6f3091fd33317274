import type { Transaction } from '#transactions/runtime/transaction-runtime.js';

/**
 * Collects the positions that the participants report, while a caller waits for the transaction. They are not logged:
 * without them, the caller's next read asks the primary.
 */
export class BranchPositions {
  private readonly byGid = new Map<string, Map<number, string>>();

  note(gid: string, branch: number, position: string): void {
    this.byGid.get(gid)?.set(branch, position);
  }

  /**
   * The result of `run`, and the position of each branch. There are none if one is missing, since its branch may be in
   * the same cluster as another one. Of several callers, the first gets them.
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
