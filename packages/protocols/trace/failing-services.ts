import { serviceOf } from './lanes.js';
import type { ProtocolEvent } from './protocol-event.js';

/** Returns the services whose handler has thrown an error for a message that none of their instances has answered. */
export function failingServices(events: readonly ProtocolEvent[]): string[] {
  const isAnswered = (phase: string, branch: number): boolean =>
    events.some(
      ({ what }) => what.kind === 'sent' && what.branch === branch && what.message.startsWith(`${phase}: `),
    );
  const services = events.flatMap(({ process, what }) =>
    what.kind === 'threw' && !isAnswered(what.message, what.branch) ? serviceOf(process) : [],
  );
  return [...new Set(services)];
}
