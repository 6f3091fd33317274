import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import { doneBefore, invalid, type Answer, type ParticipantPhase } from './branch-message.js';

/**
 * The response to a message that the database has refused because its transaction is retired. An abort is acknowledged:
 * a coordinator that still waits for it has aborted the transaction, and so the branch has left nothing to undo.
 *
 * @throws the error, if it has another cause
 */
export function answerIfRetired(error: unknown, phase: ParticipantPhase): Answer {
  if (!hasSqlState(error, sqlState.retired)) throw error;
  return phase === 'abort' || phase === 'cancel' ? doneBefore : invalid('unknown-transaction');
}
