import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { endOf, lacksProtocol } from '#protocols/trace/transaction-end.js';

interface LogEntry {
  readonly kind: string;
}

/** Outcome of a transaction; undefined without a known decision. */
export function outcomeOf(
  log: readonly LogEntry[],
  events: readonly ProtocolEvent[],
): 'committed' | 'aborted' | undefined {
  const kinds = new Set(log.map(({ kind }) => kind));
  if (kinds.has('abort')) return 'aborted';
  if (kinds.has('commit')) return 'committed';
  // 3PC: if all participants were ready, the outcome is commit, even without a record of the decision.
  if (kinds.has('pre-commit') && kinds.has('end')) return 'committed';
  // Without a log, the coordinator's events give the outcome.
  const end = endOf(events);
  return end && (end.outcome.startsWith('committed') ? 'committed' : 'aborted');
}

/** `logged`: protocol from the transaction log, empty if the log does not contain the transaction. */
export function protocolOf(logged: string | undefined, events: readonly ProtocolEvent[]): string | undefined {
  if (logged !== undefined && logged !== '') return logged;
  for (const { what } of events) if (what.kind === 'began') return what.protocol;
  return lacksProtocol(events) ? 'none' : undefined;
}
