import type { BranchError } from '#generated/tristate/participant/v1/participant.js';
import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { Clock } from '../runtime/clock.js';
import { BranchBusy } from './branch-handler.js';
import { TurnOver } from './vote-turns.js';

/** The oldest entry makes room for a new entry. */
const maxEntries = 256;
const maxErrorLength = 500;
/** Much longer than the coordinator's longest pause between two attempts. */
const recentMs = 30_000;

type Entry = Omit<BranchError, 'ageMs'> & { readonly atMs: number };

/** The errors of handlers, for their authors. An entry stays until its message succeeds, or the process ends. */
export class BranchErrors {
  private readonly byMessage = new Map<string, Entry>();

  constructor(private readonly clock: Clock) {}

  /**
   * @param message identifies the transaction, the branch and the phase
   * @returns false if the error says nothing about the handler, and is not kept
   */
  add(message: string, about: Pick<BranchError, 'gid' | 'action' | 'phase'>, thrown: unknown): boolean {
    const error = findOwnError(thrown);
    if (error === undefined) return false;
    const attempts = (this.byMessage.get(message)?.attempts ?? 0) + 1;
    this.byMessage.delete(message);
    this.byMessage.set(message, {
      ...about,
      error: error.slice(0, maxErrorLength),
      attempts,
      atMs: this.clock.nowMs(),
    });
    const [oldest = ''] = this.byMessage.keys();
    if (this.byMessage.size > maxEntries) this.byMessage.delete(oldest);
    return true;
  }

  /** Call this when a message has succeeded. */
  remove(message: string): void {
    if (this.byMessage.size > 0) this.byMessage.delete(message);
  }

  /** Returns the errors of one transaction, or the recent errors of all transactions. */
  list(gid?: string): BranchError[] {
    const nowMs = this.clock.nowMs();
    return [...this.byMessage.values()]
      .map(({ atMs, ...entry }) => ({ ...entry, ageMs: Math.max(0, Math.round(nowMs - atMs)) }))
      .filter((entry) => (gid === undefined ? entry.ageMs < recentMs : entry.gid === gid));
  }
}

/** SQLSTATEs of deadlocks, exhausted resources, timeouts and locks. A later attempt can succeed with the same code. */
const passingSqlStates = /^(40|53|57|55P03)/;

/** Returns the text of an error, or undefined if its cause is an outage or contention. */
export function findOwnError(error: unknown): string | undefined {
  if (!(error instanceof Error)) return String(error);
  if (error instanceof BranchBusy || error instanceof TurnOver) return undefined;
  if (error instanceof Problem && error.httpStatus >= 500) {
    // The pool reports a missing table as an outage, but a misspelt name causes the same error.
    const isMissing = [sqlState.undefinedTable, sqlState.invalidSchemaName].some((state) =>
      hasSqlState(error.cause, state),
    );
    return isMissing ? findOwnError(error.cause) : undefined;
  }
  // PostgreSQL's errors have a severity. Its hint often names the column that was meant.
  const { severity, code = '', hint } = error as { severity?: string; code?: string; hint?: string };
  if (severity === undefined) return String(error);
  return passingSqlStates.test(code) ? undefined : [error.message, hint].filter(Boolean).join('. ');
}
