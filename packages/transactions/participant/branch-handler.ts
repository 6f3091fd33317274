import type { Sql } from '#database/postgres/sql.js';
import type { Action } from '../branches/branch.js';

/** Identifies a branch of a transaction; key of the fence tables. */
export interface BranchKey {
  /** A UUID. */
  readonly gid: string;
  readonly branch: number;
}

/**
 * State of a branch in the participant's fence. With it, repeated messages have one effect, and a cancelled
 * branch cannot run later. TCC uses `tried` and `confirmed`.
 */
export type FenceState =
  | { state: 'applied' }
  | { state: 'tried' }
  | { state: 'confirmed' }
  | { state: 'refused'; code: string }
  | { state: 'cancelled' };

export type ApplyResult =
  /** `fresh` is false if an earlier message did the work. */
  { result: 'applied'; fresh: boolean } | { result: 'refused'; code: string };

/** State of the fence after a decision; undefined if the branch is unknown. */
export interface Change {
  readonly fence: FenceState | undefined;
  /** False if this message changed nothing. */
  readonly fresh: boolean;
}

/** A branch with its work. */
export interface BranchWork<Payload = unknown> extends BranchKey {
  readonly payload: Payload;
}

/** A branch to undo. `code`: cause of the abort. */
export interface Cancellation extends BranchKey {
  readonly code: string;
}

/** The state that a repair must give a branch. */
export interface BranchGoal<Payload = unknown> extends BranchWork<Payload> {
  /** True if exactly the work of the payload must be done, and false if no work may remain. */
  readonly isWanted: boolean;
  /** Undefined for orders and transfers. */
  readonly initiator?: string | undefined;
  /** True if the repair reverts its own undo. Otherwise a branch that a repair has undone refuses its work. */
  readonly revertsUndo?: boolean | undefined;
}

/** The books of a branch, compared with their goal. The methods use the database transaction of the inspection. */
export interface Inspection {
  /** The change that the books need, for the operator; undefined if they are right. */
  readonly difference: string | undefined;
  /** True if an undo only gives money or stock back, so that no customer can make it fail. */
  readonly isUndoSafe?: true;
  /** Returns a sentence for each sign of work without a record. A repair could do such work a second time. */
  findDoubts(): Promise<string[]>;
  /** Makes the change, or returns the code of a refusal, after which the caller rolls back. */
  correct(): Promise<string | undefined>;
  committed?(): void;
}

/**
 * Runs one action of a service. `defineHandler` builds a handler from business SQL. A batching handler implements this
 * interface itself: each change is one statement, which writes both the data and the fences (the rows that record each
 * branch's state) for a batch of branches. The results are in the order of the branches. A rejected branch does not
 * affect the others.
 *
 * The statement is atomic in every case: alone (saga, TCC), under PREPARE TRANSACTION (2PC, 3PC), or in the local
 * transaction of the monolith. A confirm or an undo reads the work to confirm or undo from the service's own tables.
 */
export interface BranchHandler<Payload = unknown> {
  readonly action: Action<Payload>;
  /** Schema of the service's tables. */
  readonly schema: string;
  /** Table or subquery of undecided tries, with gid, branch and at; undefined if a try stores nothing. */
  readonly reservations?: string;
  /**
   * True if `cancel` cannot undo the work after its commit, and `confirm` can do it at any time after a yes.
   */
  readonly isFinal?: true;
  /**
   * Set by `defineHandler`, whose business SQL handles one branch at a time. `serially`: the branches of a batch share a
   * database transaction. `alone`: there are no batches.
   */
  readonly runs?: 'serially' | 'alone';
  /** Does the work, unless the fence shows that it was done, rejected or cancelled. */
  apply(sql: Sql, branches: readonly BranchWork<Payload>[]): Promise<readonly ApplyResult[]>;
  /** Reserves the resources of the work, under the same conditions. */
  try(sql: Sql, branches: readonly BranchWork<Payload>[]): Promise<readonly ApplyResult[]>;
  /** Does the work with the reserved resources. */
  confirm(sql: Sql, branches: readonly BranchKey[]): Promise<readonly Change[]>;
  /** Undoes apply or try, and records that the work must never be done. */
  cancel(sql: Sql, branches: readonly Cancellation[]): Promise<readonly Change[]>;
  /** Records that the work must never be done, unless it has already been done. */
  forbid(sql: Sql, branch: Cancellation): Promise<Change>;
  /** Does the work although the participant of 3PC has aborted the branch alone. */
  redo(sql: Sql, branch: BranchWork<Payload>): Promise<ApplyResult>;
  /** Repair: takes the work back even after a commit or a confirm. No later message, not even `redo`, does it again. */
  undo(sql: Sql, branch: BranchKey): Promise<Change>;
  /** Repair: reads the recorded work. Without this method, a repair believes the fence. */
  inspect?(sql: Sql, goal: BranchGoal<Payload>): Promise<Inspection>;
  /** State of the fence; undefined if the branch is unknown. */
  find(sql: Sql, branch: BranchKey): Promise<FenceState | undefined>;
  /**
   * Called after a change is visible to other transactions. It must not throw, and no caller waits for it.
   */
  changed?(payload: Payload): void;
}

/** Returns the only result of a batch that has a single branch. */
export async function only<Result>(results: Promise<readonly Result[]>): Promise<Result> {
  const [result, ...others] = await results;
  if (result === undefined || others.length > 0) throw new Error('A batch of one branch has one result');
  return result;
}

/** Another database transaction is handling the same message. */
export class BranchBusy extends Error {}

/** Response to a repeated message, from the state of the fence. */
export function applyResultOf(fence: FenceState | undefined): ApplyResult {
  switch (fence?.state) {
    case 'applied':
    case 'tried':
    case 'confirmed':
      return { result: 'applied', fresh: false };
    case 'refused':
      return { result: 'refused', code: fence.code };
    case 'cancelled':
      return { result: 'refused', code: 'cancelled' };
    case undefined:
      // A transaction with the same message is still running: retry.
      throw new BranchBusy('The branch is being worked on');
  }
}
