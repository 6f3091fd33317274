import type { ProtocolEvent } from './protocol-event.js';

/** True if a coordinator has called a branch without any log, as only the protocol `none` does. */
export function lacksProtocol(events: readonly ProtocolEvent[]): boolean {
  return (
    events.some(({ what }) => what.kind === 'sent' && what.message === 'apply') &&
    events.every(({ what }) => !['logged', 'began', 'took-over'].includes(what.kind))
  );
}

const outcomesOfOrderBranch: ReadonlyMap<string, string> = new Map([
  ['applied', 'committed'],
  ['cancelled', 'aborted'],
]);

/**
 * Returns the time and the outcome of a transaction's end. Nobody continues a transaction without a protocol after a
 * crash of its coordinator, so the order's own branch has the last word.
 */
export function endOf(events: readonly ProtocolEvent[]): { atUs: number; outcome: string } | undefined {
  const ordered = events.toSorted((one, other) => one.atUs - other.atUs);
  for (const { atUs, what } of ordered) if (what.kind === 'ended') return { atUs, outcome: what.outcome };
  const hasCrashed = events.some(
    ({ process, what }) =>
      process.startsWith('coordinator') &&
      (what.kind === 'crashed' || (what.kind === 'fault' && what.action === 'crash')),
  );
  if (!hasCrashed || !lacksProtocol(events)) return undefined;
  for (const { process, atUs, what } of ordered) {
    const outcome = what.kind === 'did' && /^order\b/.test(process) && outcomesOfOrderBranch.get(what.state);
    if (typeof outcome === 'string') return { atUs, outcome };
  }
  return undefined;
}
