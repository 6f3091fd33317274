import type { Sql } from '#database/postgres/sql.js';
import { only, type BranchHandler, type BranchKey } from './branch-handler.js';
import type { BranchAnswer } from './branch-resource.js';

/** A branch by itself, in a local transaction: nobody coordinates it with the others. */
export interface LocalBranch {
  readonly sql: Sql;
  readonly handler: BranchHandler;
  readonly key: BranchKey;
  readonly payload: unknown;
}

/** Does the work, unless it was done, refused or undone before. @throws Error when it cannot know what was done */
export async function applyBranch({ sql, handler, key, payload }: LocalBranch): Promise<BranchAnswer> {
  const applied = await only(handler.apply(sql, [{ ...key, payload }]));
  if (applied.result === 'refused') return { outcome: 'refused', code: applied.code };
  // Called for repeated messages too: the process that did the work may have crashed before its call.
  handler.changed?.(payload);
  return { outcome: 'done' };
}

/** Undoes the work, and sees to it that it is not done later. @throws Error when it cannot know whether it is undone */
export async function cancelBranch(
  { sql, handler, key, payload }: LocalBranch,
  code: string,
): Promise<BranchAnswer> {
  const { fence } = await only(handler.cancel(sql, [{ ...key, code }]));
  if (fence?.state !== 'cancelled' && fence?.state !== 'refused')
    throw new Error(`A branch that was to be undone is ${fence?.state ?? 'unknown'}`);
  handler.changed?.(payload);
  return { outcome: 'done' };
}
