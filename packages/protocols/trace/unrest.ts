import { serviceOf } from './lanes.js';
import { holdsOf, missingProcesses } from './measure.js';
import type { ProtocolEvent } from './protocol-event.js';
import { endOf } from './transaction-end.js';

/** The next expected step of a transaction. */
export type Unrest =
  | { readonly code: 'wait-for-end' }
  | { readonly code: 'wait-for-processes'; readonly processes: readonly string[] }
  | { readonly code: 'wait-for-branches'; readonly services: readonly string[] }
  | { readonly code: 'wait-for-resume'; readonly process: string };

/** Time for the events of a process after its pause. */
const wakeUpMs = 700;

/**
 * The next event that a transaction waits for; undefined if it has settled: crashed processes run again, and no branch is in doubt.
 *
 * @param pauseMs duration of a pause by a fault
 * @param silent the processes that do not respond now
 */
export function unrest(
  events: readonly ProtocolEvent[],
  pauseMs: number,
  nowUs: number,
  silent: readonly string[] = [],
): Unrest | undefined {
  if (endOf(events) === undefined) return { code: 'wait-for-end' };
  const missing = [
    ...new Set([...missingProcesses(events), ...silent.filter((name) => owesResponse(name, events))]),
  ];
  if (missing.length > 0) return { code: 'wait-for-processes', processes: missing };
  const held = holdsOf(events).filter(({ end }) => end === undefined);
  if (held.length > 0) return { code: 'wait-for-branches', services: held.map(({ service }) => service) };
  const pause = events.find(
    ({ atUs, what }) =>
      what.kind === 'fault' && what.action === 'pause' && nowUs - atUs < (pauseMs + wakeUpMs) * 1000,
  );
  return pause === undefined ? undefined : { code: 'wait-for-resume', process: pause.process };
}

/** `none` ends without the response to its request, which a paused process still executes when it continues. */
function owesResponse(process: string, events: readonly ProtocolEvent[]): boolean {
  const messages = events.flatMap(({ what }) =>
    what.kind === 'sent' || what.kind === 'received' ? what : [],
  );
  return messages.some(
    (request) =>
      request.kind === 'sent' &&
      request.message === 'apply' &&
      [process, serviceOf(process)].includes(request.to) &&
      !messages.some(({ branch, message }) => branch === request.branch && message.startsWith('apply: ')),
  );
}
