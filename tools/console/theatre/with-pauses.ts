import { serviceOf } from '#protocols/trace/lanes.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

/** A process that runs takes a request sooner than this. */
const minSilenceUs = 300_000;

/**
 * Adds the pause that the console has caused for an order. A stopped process records nothing, so its pause is drawn
 * where it touches the order: after the first request to the process, if that request has had to wait.
 */
export function withPauses(
  events: readonly ProtocolEvent[],
  paused: readonly string[],
  nowUs: number,
): ProtocolEvent[] {
  const pauses = new Map<string, ProtocolEvent | undefined>();
  for (const { gid, process: from, atUs, what } of events.toSorted((one, other) => one.atUs - other.atUs)) {
    if (what.kind !== 'sent' || what.branch === undefined) continue;
    // At stage 9, a request names only its service.
    if (!paused.some((name) => name === what.to || serviceOf(name) === what.to)) continue;
    const receipt = events.find(
      (other) => other.what.kind === 'received' && other.what.from === from && other.what.sentAtUs === atUs,
    );
    const process = receipt?.process ?? what.to;
    if (pauses.has(process)) continue;
    const point = `${serviceOf(process)}.${what.message}.before-receive`;
    const pause = { gid, process, atUs: atUs + 1, what: { kind: 'fault', point, action: 'pause' } } as const;
    pauses.set(process, (receipt?.atUs ?? nowUs) - atUs >= minSilenceUs ? pause : undefined);
  }
  return [...events, ...pauses.values()].filter((event) => event !== undefined);
}
