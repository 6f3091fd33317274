import { v5 as uuidv5 } from 'uuid';
import { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import type { Sql } from '#database/postgres/sql.js';
import { findOwnError } from './branch-errors.js';
import { only, type BranchHandler, type BranchKey, type Change } from './branch-handler.js';

/** `code` is the code of `refuse`, or `invalid-payload`, `cancelled`, `unknown-transaction` or `contradiction`. */
export type BranchResult =
  | { readonly outcome: 'done' }
  | { readonly outcome: 'refused'; readonly code: string; readonly detail?: string };

/** The namespace of the keys in the fence. A change would run every earlier message again. */
const keyNamespace = '6f1c2b1e-5d0a-4c57-9a53-3f0f6b7d8e21';

const done: BranchResult = { outcome: 'done' };
const refused = (code: string): BranchResult => ({ outcome: 'refused', code });

/**
 * Runs the steps of a handler for an application's own messages, such as requests or the jobs of a queue. All messages
 * with one `id` belong to one branch of that handler, so repeated, late and overtaking messages have one effect.
 *
 * If a method throws, its outcome is unknown. Call it again with the same `id`.
 */
export class Branches {
  constructor(
    private readonly sql: Sql,
    private readonly isInShop: boolean,
  ) {}

  /** Does the work, unless it has been done, refused or cancelled. A repetition gets the first result, whatever its payload. */
  apply<Payload>(
    handler: BranchHandler<Payload>,
    id: string,
    payload: NoInfer<Payload>,
  ): Promise<BranchResult> {
    return this.begin('apply', handler, id, payload);
  }

  /** Reserves the work, for `confirm` or `cancel`. */
  try<Payload>(
    handler: BranchHandler<Payload>,
    id: string,
    payload: NoInfer<Payload>,
  ): Promise<BranchResult> {
    return this.begin('try', handler, id, payload);
  }

  /** Completes the work of `try`. The step gets the stored payload; `payload` is only for the handler's `changed`. */
  async confirm<Payload>(
    handler: BranchHandler<Payload>,
    id: string,
    payload?: NoInfer<Payload>,
  ): Promise<BranchResult> {
    const key = this.keyOf(handler, id);
    return resultOf(await run(handler.confirm(this.sql, [key])), ['confirmed'], handler, payload);
  }

  /** Takes back the work of `apply` or `try`. If that message has not arrived yet, it will be refused. */
  async cancel<Payload>(
    handler: BranchHandler<Payload>,
    id: string,
    payload?: NoInfer<Payload>,
  ): Promise<BranchResult> {
    const key = { ...this.keyOf(handler, id), code: 'cancelled' };
    return resultOf(await run(handler.cancel(this.sql, [key])), ['cancelled', 'refused'], handler, payload);
  }

  private async begin<Payload>(
    step: 'apply' | 'try',
    handler: BranchHandler<Payload>,
    id: string,
    given: Payload,
  ): Promise<BranchResult> {
    const key = this.keyOf(handler, id);
    const parsed = handler.action.payload.safeParse(given);
    if (!parsed.success)
      return { outcome: 'refused', code: 'invalid-payload', detail: z.prettifyError(parsed.error) };
    const result = await run(handler[step](this.sql, [{ ...key, payload: parsed.data }]));
    if (result.result === 'refused') return refused(result.code);
    handler.changed?.(parsed.data);
    return done;
  }

  /** The handlers of a schema share its fence, so the key contains the action. */
  private keyOf({ action }: Pick<BranchHandler, 'action'>, id: string): BranchKey {
    if (this.isInShop)
      throw new Error(
        'In a shop, `verify` expects a transaction for each branch: use InitiatorModule instead of Branches',
      );
    if (typeof id !== 'string' || id === '' || !id.isWellFormed())
      throw new TypeError(`${action.name} needs the id of its message as a text that is not empty`);
    return { gid: uuidv5(`${action.name}/${id}`, keyNamespace), branch: 0 };
  }
}

function resultOf<Payload>(
  { fence }: Change,
  goals: readonly string[],
  handler: BranchHandler<Payload>,
  payload: Payload | undefined,
): BranchResult {
  if (fence === undefined) return refused('unknown-transaction');
  if (!goals.includes(fence.state)) return refused('contradiction');
  if (payload !== undefined) handler.changed?.(payload);
  return done;
}

/** The pool takes a missing table for a server that has lost its data. Here, a misspelt name is the likelier cause. */
function run<Result>(step: Promise<readonly Result[]>): Promise<Result> {
  return only(step).catch((error: unknown) => {
    throw error instanceof Problem && findOwnError(error) !== undefined ? (error.cause ?? error) : error;
  });
}
