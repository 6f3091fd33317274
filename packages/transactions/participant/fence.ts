import { anyRow, type Sql, type Statement } from '#database/postgres/sql.js';
import {
  type ApplyResult,
  type BranchKey,
  type BranchWork,
  type Change,
  type FenceState,
  applyResultOf,
} from './branch-handler.js';
import { undoneCode } from './branch-message.js';

/** The row of a service's fence table. */
export interface FenceRow {
  state: 'applied' | 'tried' | 'confirmed' | 'refused' | 'cancelled';
  code: string | null;
}

/** A result row of a batch statement. `place` is the position of its branch in the batch, counted from 1. */
export interface BatchRow {
  place: number;
  /** `waiting` means that the result depends on earlier branches of the batch, so this branch must be run again. */
  state: FenceRow['state'] | 'waiting';
  code: string | null;
}

/** The fence of a branch reports work that the books do not have, so no retry can decide the branch. */
export class LostWork extends Error {}

/** Maximum number of attempts, if the rows to change became visible while the statement ran. */
const maxAttempts = 3;

/**
 * The fence table of a schema. A statement that writes the fences together with the data returns the written rows.
 * It returns none for a branch that it did not change. Then the state of the fence is read.
 *
 * Old fences are deleted. So every statement that inserts one must call `require_unretired` in its RETURNING clause.
 */
export class Fence {
  private readonly findRows: Statement<FenceRow & { place: number }>;
  private readonly forbidRow: Statement<BatchRow>;
  private readonly sealRow: Statement<BatchRow>;

  constructor(schema: string) {
    this.findRows = {
      name: `${schema}-find-fence`,
      text: `
        SELECT place, state, code
        FROM unnest($1::uuid[], $2::smallint[]) WITH ORDINALITY AS asked (gid, branch, place),
          LATERAL (SELECT state, code FROM ${schema}.fence
                   WHERE fence.gid = asked.gid AND fence.branch = asked.branch LIMIT 1) AS found`,
    };
    this.forbidRow = {
      name: `${schema}-forbid`,
      text: `
        INSERT INTO ${schema}.fence (gid, branch, state) SELECT gid, branch, 'cancelled'
        FROM unnest($1::uuid[], $2::smallint[]) AS asked (gid, branch)
        ON CONFLICT DO NOTHING RETURNING 1::bigint AS place, state, code, ${schema}.require_unretired(gid)`,
    };
    this.sealRow = {
      name: `${schema}-seal`,
      text: `
        UPDATE ${schema}.fence SET state = 'refused', code = '${undoneCode}'
        WHERE gid = ANY ($1::uuid[]) AND branch = ANY ($2::smallint[]) AND state = 'cancelled'
        RETURNING 1::bigint AS place, state, code`,
    };
  }

  async find(sql: Sql, branch: BranchKey): Promise<FenceState | undefined> {
    return (await this.findAll(sql, [branch]))[0];
  }

  /** Runs a statement that applies or reserves a batch of branches, and repeats it for the branches that are `waiting`. */
  async runFenced<Payload>(
    sql: Sql,
    branches: readonly BranchWork<Payload>[],
    statement: Statement<BatchRow>,
    valuesOf: (payloads: readonly Payload[]) => readonly unknown[],
  ): Promise<readonly ApplyResult[]> {
    const results = new Map<BranchKey, ApplyResult>();
    let open = branches;
    while (open.length > 0) {
      const rows = await sql.run({ ...statement, hasWritten: hasDoneWork }, [
        ...keysOf(open),
        ...valuesOf(open.map(({ payload }) => payload)),
      ]);
      const waiting = new Set<BranchKey>();
      for (const { place, state, code } of rows) {
        const branch = open[place - 1];
        if (branch === undefined) throw new Error('A statement returned a branch that it did not get');
        if (state === 'waiting') waiting.add(branch);
        else results.set(branch, freshResult(toFenceState({ state, code })));
      }
      const known = open.filter((branch) => !results.has(branch) && !waiting.has(branch));
      const fences = await this.findAll(sql, known);
      known.forEach((branch, index) => results.set(branch, applyResultOf(fences[index])));
      if (waiting.size === open.length) throw new Error('A statement decided no branch of its batch');
      open = open.filter((branch) => waiting.has(branch));
    }
    return branches.map((branch) => results.get(branch) as ApplyResult);
  }

  /**
   * Runs a statement that decides branches in state `from`. The statement sees the books as of its start, and
   * the current fences. If a fence is still in state `from` afterwards, the rows to change were committed in
   * between.
   */
  async decide(
    sql: Sql,
    branches: readonly BranchKey[],
    statement: Statement<BatchRow>,
    from: readonly FenceState['state'][],
  ): Promise<readonly Change[]> {
    const changes = new Map<BranchKey, Change>();
    const deciding: Statement<BatchRow> = { ...statement, hasWritten: anyRow };
    let open = branches;
    for (let look = 1; look <= maxAttempts && open.length > 0; look += 1) {
      for (const { place, state, code } of await sql.run(deciding, keysOf(open))) {
        const branch = open[place - 1];
        if (branch === undefined || state === 'waiting')
          throw new Error('A decision has a row for each changed branch');
        changes.set(branch, { fence: toFenceState({ state, code }), fresh: true });
      }
      const unchanged = open.filter((branch) => !changes.has(branch));
      const fences = await this.findAll(sql, unchanged);
      unchanged.forEach((branch, index) => {
        const fence = fences[index];
        if (fence === undefined || !from.includes(fence.state)) changes.set(branch, { fence, fresh: false });
      });
      open = open.filter((branch) => !changes.has(branch));
    }
    if (open.length > 0) throw new LostWork('The ledger does not match the idempotency record');
    return branches.map((branch) => changes.get(branch) as Change);
  }

  async forbid(sql: Sql, branch: BranchKey): Promise<Change> {
    const [change] = await this.decide(sql, [branch], this.forbidRow, []);
    return change as Change;
  }

  /**
   * Runs a statement that cancels the branch in any state, and then marks it as refused. A late `redo` would execute a
   * branch that is only cancelled.
   *
   * @throws Error if such a `redo` came between the two steps. The repair repeats its message.
   */
  async undo(sql: Sql, branch: BranchKey, statement: Statement<BatchRow>): Promise<Change> {
    await this.decide(sql, [branch], statement, ['applied', 'tried', 'confirmed']);
    const [change] = await this.decide(sql, [branch], this.sealRow, ['cancelled']);
    if (change?.fence?.state !== 'refused') throw new Error('The branch is being worked on');
    return change;
  }

  private async findAll(sql: Sql, branches: readonly BranchKey[]): Promise<(FenceState | undefined)[]> {
    if (branches.length === 0) return [];
    const found: (FenceState | undefined)[] = branches.map(() => undefined);
    for (const { place, ...row } of await sql.run(this.findRows, keysOf(branches)))
      found[place - 1] = toFenceState(row);
    return found;
  }
}

/**
 * True if `rows` prove that the statement has written to the table `fence`. Its commit has then waited for the
 * synchronous replica, so no extra write is needed to confirm the result. A result row in the state `refused` or
 * `waiting` does not prove a write.
 */
function hasDoneWork(rows: readonly BatchRow[]): boolean {
  return rows.some(({ state }) => state === 'applied' || state === 'tried');
}

export function keysOf(branches: readonly BranchKey[]): unknown[] {
  return [branches.map(({ gid }) => gid), branches.map(({ branch }) => branch)];
}

function freshResult(fence: FenceState): ApplyResult {
  return fence.state === 'refused'
    ? { result: 'refused', code: fence.code }
    : { result: 'applied', fresh: true };
}

export function toFenceState({ state, code }: FenceRow): FenceState {
  return state === 'refused' ? { state, code: code ?? 'cancelled' } : { state };
}
