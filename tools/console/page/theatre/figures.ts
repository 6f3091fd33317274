import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { customer, hasOutcome } from '#protocols/trace/customer.js';
import { holdsOf } from '#protocols/trace/measure.js';

/** Numbers with which two protocols can be compared. */
export interface Figures {
  readonly messages: number;
  /** Time until the process that the customer called knew the outcome. Undefined without an outcome. */
  readonly outcomeAfterMs: number | undefined;
  /** The longest wait of a branch for the decision. */
  readonly heldMs: number;
  /** TCC reserves, the others lock rows. */
  readonly isReservation: boolean;
}

function involvesCustomer({ process, what }: ProtocolEvent): boolean {
  return [process, 'to' in what && what.to, 'from' in what && what.from].includes(customer);
}

export function figuresOf(events: readonly ProtocolEvent[]): Figures {
  const ordered = events.filter((event) => !involvesCustomer(event)).sort((a, b) => a.atUs - b.atUs);
  const [first] = ordered;
  const known = ordered.find(({ process, what }) => process === first?.process && hasOutcome(what));
  const messages = ordered.filter(({ what }) => what.kind === 'sent');
  return {
    messages: messages.length,
    outcomeAfterMs:
      first === undefined || known === undefined ? undefined : (known.atUs - first.atUs) / 1_000,
    heldMs: Math.max(0, ...holdsOf(events).map(({ ms }) => ms)),
    isReservation: messages.some(({ what }) => what.kind === 'sent' && what.message === 'try'),
  };
}
