import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

/**
 * An order with exactly so many events. It repeats the events of a real one, since no fault makes an order that
 * long in a minute.
 */
export function lengthenOrder(events: readonly ProtocolEvent[], length: number): ProtocolEvent[] {
  const times = events.map(({ atUs }) => atUs);
  const periodUs = Math.max(...times) - Math.min(...times) + 1_000;
  return Array.from({ length: Math.ceil(length / events.length) }, (_, round) =>
    events.map((event) => shift(event, round * periodUs)),
  )
    .flat()
    .slice(0, length);
}

function shift(event: ProtocolEvent, byUs: number): ProtocolEvent {
  const { what } = event;
  const isReceived = what.kind === 'received' && what.sentAtUs !== undefined;
  return {
    ...event,
    atUs: event.atUs + byUs,
    what: isReceived ? { ...what, sentAtUs: what.sentAtUs + byUs } : what,
  };
}
