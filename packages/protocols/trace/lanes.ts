import { customer } from './customer.js';
import type { ProtocolEvent } from './protocol-event.js';

/**
 * Participating processes from left to right: the customer, the caller of the transaction, the coordinators, and the
 * participants in the order of their branches.
 */
export function lanesOf(events: readonly ProtocolEvent[]): string[] {
  const askers = new Set(
    events
      .filter(({ what }) => what.kind === 'began' || (what.kind === 'sent' && what.message === 'execute'))
      .map((event) => event.process),
  );
  const recorded = new Set(events.map((event) => event.process));
  const named = events
    .flatMap(({ what }) => namedIn(what))
    .filter((name) => name !== '' && laneOf(name, [...recorded]) === undefined);
  const branches = firstBranches(events);
  const rank = (name: string): number => {
    if (name === customer) return -3;
    if (askers.has(name)) return -2;
    return serviceOf(name) === 'coordinator'
      ? -1
      : (branches.get(serviceOf(name)) ?? Number.MAX_SAFE_INTEGER);
  };
  return [...new Set([...recorded, ...named])].sort(
    (a, b) => rank(a) - rank(b) || a.localeCompare(b, 'en', { numeric: true }),
  );
}

/**
 * Lane of a process. A message without a receipt may contain only the service, which matches any of its
 * processes.
 */
export function laneOf(name: string, lanes: readonly string[]): number | undefined {
  const exact = lanes.indexOf(name);
  if (exact !== -1) return exact;
  const copy = lanes.findIndex((lane) => serviceOf(lane) === name);
  return copy === -1 ? undefined : copy;
}

/** Returns the service that was sent a branch, or has executed it. */
export function serviceOfBranch(events: readonly ProtocolEvent[], branch: number): string | undefined {
  for (const { process, what } of events) {
    if (what.kind === 'did' && what.branch === branch) return what.service ?? serviceOf(process);
    if (what.kind === 'sent' && what.branch === branch && serviceOf(process) === 'coordinator')
      return serviceOf(what.to);
  }
  return undefined;
}

/** The lowest number among the branches that each service was sent, or has executed. */
function firstBranches(events: readonly ProtocolEvent[]): Map<string, number> {
  const first = new Map<string, number>();
  for (const { process, what } of events) {
    const branch = 'branch' in what ? what.branch : undefined;
    if (branch === undefined) continue;
    const name = what.kind === 'sent' ? what.to : what.kind === 'did' ? process : undefined;
    if (name !== undefined)
      first.set(serviceOf(name), Math.min(branch, first.get(serviceOf(name)) ?? branch));
  }
  return first;
}

function namedIn(what: ProtocolEvent['what']): string[] {
  if (what.kind === 'sent') return [what.to];
  return what.kind === 'received' || what.kind === 'turned-away' ? [what.from] : [];
}

export function serviceOf(process: string): string {
  return process.replace(/-\d+$/, '');
}
