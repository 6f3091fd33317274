import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from './sql-state.js';

/** An error of a statement is a response. Without one, the outcome is unknown, unless there was no connection. */
export function callOutcomeOf(error: unknown): 'success' | 'failure' | 'timeout' {
  if (!(error instanceof Problem)) return 'success';
  if (error.code === 'write-unconfirmed') return 'timeout';
  if (error.code !== 'upstream-unavailable') return error.code === 'no-primary' ? 'failure' : 'success';
  const { code } = (error.cause ?? {}) as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' ? 'failure' : 'timeout';
}

/** A statement whose response was lost or discarded may have been executed, so it is no failure. */
export function outcomeOf(error: unknown): 'timeout' | 'failure' {
  const waited = hasSqlState(error, sqlState.lockNotAvailable) || hasSqlState(error, sqlState.queryCanceled);
  return waited || callOutcomeOf(error) === 'timeout' ? 'timeout' : 'failure';
}
