import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from './sql-state.js';

/**
 * Returns the outcome of a call to PostgreSQL that has thrown `error`. An SQL error counts as a success, because the
 * server has responded. A call that reached no primary is a failure, and a call without a response is a timeout.
 */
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
