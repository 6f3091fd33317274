import { isDeepStrictEqual } from 'node:util';
import type { Sql } from '#database/postgres/sql.js';
import type { Action } from '../branches/branch.js';
import {
  applyResultOf,
  type ApplyResult,
  type BranchGoal,
  type BranchHandler,
  type BranchKey,
  type BranchWork,
  type Change,
  type FenceState,
  type Inspection,
} from './branch-handler.js';
import { undoneCode } from './branch-message.js';
import { BranchRows } from './branch-rows.js';
import { Fence } from './fence.js';
import { inTransaction } from './serial-batches.js';
import { ThreePhaseMarkers } from './three-phase-markers.js';

/**
 * Business SQL for one step of a branch. It runs in a transaction together with the fence, so it has an effect at most
 * once. If it throws, it has none, and the coordinator repeats its message. It must have no effect outside of `sql`.
 * Under load, the steps of several branches run one after the other in one transaction.
 */
export type Step<Payload> = (sql: Sql, payload: Payload, key: BranchKey) => Promise<unknown>;

export interface HandlerDefinition<Payload> {
  readonly action: Action<Payload>;
  /** Schema of the service's tables. */
  readonly schema: string;
  /** Does the work, or returns `refuse(code)`. */
  readonly apply: Step<Payload>;
  /** Takes back the completed work: after the refusal of a later step of a saga, or in a repair. */
  readonly compensate: Step<Payload>;
  /** Default: try is `apply`, confirm does nothing, and cancel is `compensate`. Others then see undecided work. */
  readonly tcc?: {
    /** Reserves all that `confirm` needs, or returns `refuse(code)`. */
    readonly try: Step<Payload>;
    readonly confirm: Step<Payload>;
    /** Releases the reservation. */
    readonly cancel: Step<Payload>;
  };
  /** Gives each step a database transaction of its own, also under load. */
  readonly runsAlone?: boolean;
  /** Called after a change is visible to other transactions, for example to invalidate a cache. It must not throw. */
  readonly changed?: (payload: Payload) => void;
  /** Returns a sentence for each row of this payload that the recorded branches do not explain. A repair then refuses. */
  readonly findUnexplained?: (sql: Sql, payload: Payload) => Promise<string[]>;
}

class Refusal {
  constructor(readonly code: string) {}
}

/** Result of a step that cannot do its work. What the step has written is rolled back, and the transaction aborts. */
export function refuse(code: string): Refusal {
  return new Refusal(code);
}

/** Adds the fence to business SQL. */
export function defineHandler<Payload>(definition: HandlerDefinition<Payload>): BranchHandler<Payload> {
  const { action, schema, changed } = definition;
  const steps = new FencedSteps(definition);
  return {
    action,
    schema,
    runs: definition.runsAlone === true ? 'alone' : 'serially',
    reservations: steps.rows.reservations,
    apply: (sql, branches) => inTransaction(sql, (own) => steps.begin(own, branches, 'applied')),
    try: (sql, branches) => inTransaction(sql, (own) => steps.begin(own, branches, 'tried')),
    confirm: (sql, keys) => inTransaction(sql, (own) => inTurn(keys, (key) => steps.confirm(own, key))),
    cancel: (sql, keys) => inTransaction(sql, (own) => inTurn(keys, (key) => steps.cancel(own, key))),
    redo: (sql, branch) => inTransaction(sql, (own) => steps.redo(own, branch)),
    undo: (sql, key) => inTransaction(sql, (own) => steps.undo(own, key)),
    inspect: (sql, goal) => steps.inspect(sql, goal),
    forbid: (sql, key) => steps.fence.forbid(sql, key),
    find: (sql, key) => steps.fence.find(sql, key),
    ...(changed !== undefined && { changed }),
  };
}

const saveWork = { name: 'save-work', text: 'SAVEPOINT work' };
const dropWork = { name: 'drop-work', text: 'ROLLBACK TO SAVEPOINT work' };

/** Each method runs in a transaction, and locks the fence before any business data. */
class FencedSteps<Payload> {
  readonly fence: Fence;
  readonly rows: BranchRows<Payload>;
  private readonly markers: ThreePhaseMarkers;
  private readonly tcc: NonNullable<HandlerDefinition<Payload>['tcc']>;

  constructor(private readonly steps: HandlerDefinition<Payload>) {
    const { schema, action, apply, compensate, tcc } = steps;
    this.fence = new Fence(schema);
    this.rows = new BranchRows(schema, action.name);
    this.markers = new ThreePhaseMarkers(schema);
    this.tcc = tcc ?? { try: apply, confirm: () => Promise.resolve(), cancel: compensate };
  }

  async begin(
    sql: Sql,
    branches: readonly BranchWork<Payload>[],
    state: 'applied' | 'tried',
  ): Promise<ApplyResult[]> {
    const fresh = await this.rows.insertFences(sql, branches, state);
    const done: BranchWork<Payload>[] = [];
    const results = await inTurn(branches, async (branch) => {
      if (!fresh.has(branch)) return applyResultOf(await this.fence.find(sql, branch));
      const result = await this.work(sql, branch, state);
      if (result.result === 'applied') done.push(branch);
      else await this.rows.setFence(sql, branch, { state: 'refused', code: result.code });
      return result;
    });
    await this.rows.book(sql, done, state === 'tried');
    return results;
  }

  async confirm(sql: Sql, key: BranchKey): Promise<Change> {
    const fence = await this.rows.lockFence(sql, key);
    if (fence?.state !== 'tried') return { fence, fresh: false };
    await this.decide(this.tcc.confirm, sql, await this.rows.complete(sql, key), key);
    return this.rows.setFence(sql, key, { state: 'confirmed' });
  }

  async cancel(sql: Sql, key: BranchKey): Promise<Change> {
    const forbidden = await this.fence.forbid(sql, key);
    if (forbidden.fresh) return forbidden;
    const fence = await this.rows.lockFence(sql, key);
    if (fence?.state !== 'applied' && fence?.state !== 'tried') return { fence, fresh: false };
    await this.takeBack(sql, key, fence);
    return this.rows.setFence(sql, key, { state: 'cancelled' });
  }

  async redo(sql: Sql, branch: BranchWork<Payload>): Promise<ApplyResult> {
    const fence = await this.rows.lockFence(sql, branch);
    if (fence?.state !== 'cancelled' || !(await this.markers.isAborted(sql, branch)))
      return applyResultOf(fence);
    const result = await this.work(sql, branch, 'applied');
    if (result.result === 'refused') return result;
    await this.rows.book(sql, [branch], false);
    await this.rows.setFence(sql, branch, { state: 'applied' });
    return result;
  }

  /** Leaves the branch refused, since a late `redo` would execute one that is only cancelled. */
  async undo(sql: Sql, key: BranchKey): Promise<Change> {
    await this.fence.forbid(sql, key);
    const fence = await this.rows.lockFence(sql, key);
    if (fence === undefined || fence.state === 'refused') return { fence, fresh: false };
    if (fence.state !== 'cancelled') await this.takeBack(sql, key, fence);
    return this.rows.setFence(sql, key, { state: 'refused', code: undoneCode });
  }

  async inspect(sql: Sql, goal: BranchGoal<Payload>): Promise<Inspection> {
    const { action, findUnexplained, changed } = this.steps;
    const row = await this.rows.find(sql, goal);
    const isOwn = row?.action === action.name;
    const isRight = goal.isWanted
      ? isOwn && !row.isTried && this.isSame(row.payload, goal.payload)
      : row === undefined;
    const found =
      row === undefined ? 'nothing' : `${row.isTried ? 'reserved ' : ''}${JSON.stringify(row.payload)}`;
    const right = goal.isWanted ? JSON.stringify(goal.payload) : 'nothing';
    return {
      difference: isRight ? undefined : `${action.name} from ${found} to ${right}`,
      findDoubts: async () => {
        if (row !== undefined && !isOwn)
          return [`${row.action} was done instead of ${action.name}. Decide whether to settle it by hand`];
        const doubts: string[] = [];
        for (const { payload } of isOwn && !isRight ? [goal, row] : [goal])
          doubts.push(...((await findUnexplained?.(sql, payload)) ?? []));
        return doubts;
      },
      correct: () => this.correct(sql, goal),
      committed: () => isOwn && changed?.(row.payload),
    };
  }

  /** Takes back the recorded work, whatever the fence says, and then does the wanted work. */
  private async correct(sql: Sql, goal: BranchGoal<Payload>): Promise<string | undefined> {
    await this.fence.forbid(sql, goal);
    const fence = await this.rows.lockFence(sql, goal);
    const isUndone = fence?.state === 'refused' && fence.code === undoneCode;
    if (goal.isWanted && isUndone && goal.revertsUndo !== true) return undoneCode;
    const row = await this.rows.find(sql, goal);
    if (row !== undefined) await this.takeBack(sql, goal, { state: row.isTried ? 'tried' : 'applied' });
    await this.rows.setFence(
      sql,
      goal,
      goal.isWanted ? { state: 'confirmed' } : { state: 'refused', code: undoneCode },
    );
    if (!goal.isWanted) return undefined;
    const result = await this.work(sql, goal, 'applied');
    if (result.result === 'refused') return result.code;
    await this.rows.book(sql, [goal], false);
    if (row !== undefined && !this.isSame(row.payload, goal.payload))
      await this.rows.noteCorrection(sql, goal, row.payload);
    return undefined;
  }

  /** An earlier version of the action's schema may have stored the payload with other defaults, so it is parsed again. */
  private isSame(stored: Payload, wanted: Payload): boolean {
    const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));
    const readings = [stored, this.steps.action.payload.safeParse(stored).data];
    return readings.some((reading) => isDeepStrictEqual(asJson(reading), asJson(wanted)));
  }

  private async work(sql: Sql, work: BranchWork<Payload>, state: 'applied' | 'tried'): Promise<ApplyResult> {
    const step = state === 'tried' ? this.tcc.try : this.steps.apply;
    const [, result] = await Promise.all([sql.run(saveWork, []), runStep(step, sql, work.payload, work)]);
    if (result instanceof Refusal) {
      await sql.run(dropWork, []);
      return { result: 'refused', code: result.code };
    }
    return { result: 'applied', fresh: true };
  }

  private async takeBack(sql: Sql, key: BranchKey, { state }: FenceState): Promise<void> {
    const step = state === 'tried' ? this.tcc.cancel : this.steps.compensate;
    await this.decide(step, sql, await this.rows.remove(sql, key), key);
  }

  private async decide(step: Step<Payload>, sql: Sql, payload: Payload, key: BranchKey): Promise<void> {
    const result = await runStep(step, sql, payload, key);
    if (result instanceof Refusal)
      throw new Error(
        `${this.steps.action.name} refused a decision with ${result.code}: only apply and try may refuse`,
      );
  }
}

/**
 * A step can end while its code still runs, as after a rejection within `Promise.all`. A later statement would be committed
 * after the rollback of a refusal, or become a part of the next step, so it is rejected.
 */
async function runStep<Payload>(
  step: Step<Payload>,
  sql: Sql,
  payload: Payload,
  { gid, branch }: BranchKey,
): Promise<unknown> {
  let hasEnded = false;
  const run: Sql['run'] = (statement, values) =>
    hasEnded
      ? Promise.reject(new Error('The step has ended, so it accepts no statement'))
      : sql.run(statement, values);
  try {
    return await step({ run }, payload, { gid, branch });
  } finally {
    hasEnded = true;
  }
}

async function inTurn<Item, Result>(
  items: readonly Item[],
  run: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) results.push(await run(item));
  return results;
}
