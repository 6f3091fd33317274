import type { ProtocolEvent, What } from './protocol-event.js';

export interface Message {
  readonly text: string;
  readonly from: string;
  readonly to: string;
  readonly sentAtUs: number;
  /** Undefined if the receipt is not recorded. */
  readonly receivedAtUs: number | undefined;
}

/** One line of the diagram. */
export type Step = { readonly atUs: number } & (
  | { readonly kind: 'local'; readonly event: ProtocolEvent }
  /** Message whose sending and receipt are drawn on one line. */
  | { readonly kind: 'delivered'; readonly message: Message }
  | { readonly kind: 'sent'; readonly message: Message }
  | { readonly kind: 'received'; readonly message: Message; readonly again: boolean }
  /** The receipt is not recorded. */
  | { readonly kind: 'lost'; readonly message: Message }
);

type Sent = ProtocolEvent & { what: Extract<What, { kind: 'sent' }> };
type Received = ProtocolEvent & { what: Extract<What, { kind: 'received' }> };

/** A message with a longer transmission is drawn as two steps, so that events in between have a place. */
const oneStepWithinUs = 100_000;
/** Less than the unit of the clock. */
const justAfterUs = 0.5;

/**
 * Events of a transaction in causal order. Hybrid logical time puts each cause before its effects. The
 * sending and the receipt of a message are combined where both can be on one line.
 */
export function causalOrder(events: readonly ProtocolEvent[]): Step[] {
  const ordered = inCausalOrder(distinctEvents(events));
  const received = ordered.map(({ event }) => event).filter(isReceived);
  const receipts = Map.groupBy(received, ({ what }) => nameOf(what.from, what.sentAtUs));
  const drawn = new Set<ProtocolEvent>();
  const seen = new Set<string>();
  const mergedReceipts = new Map<ProtocolEvent, Message>();
  return ordered.flatMap(({ event, atUs }, index): Step[] => {
    if (drawn.has(event)) return [];
    const merged = mergedReceipts.get(event);
    if (merged !== undefined) return [{ kind: 'delivered', atUs, message: merged }];
    if (isReceived(event)) {
      const name = nameOf(event.what.from, event.what.sentAtUs);
      const again = seen.has(name);
      seen.add(name);
      return [{ kind: 'received', atUs, message: receivedMessage(event), again }];
    }
    if (!isSent(event)) return [{ kind: 'local', atUs, event }];
    const receipt = receipts.get(nameOf(event.process, event.atUs))?.[0];
    const message = messageOf(event, receipt);
    if (receipt === undefined) return [{ kind: 'lost', atUs, message }];
    const merge = mergeAt(ordered, index, receipt);
    if (merge === 'neither') return [{ kind: 'sent', atUs, message }];
    seen.add(nameOf(event.process, event.atUs));
    if (merge === 'sending') {
      drawn.add(receipt);
      return [{ kind: 'delivered', atUs, message }];
    }
    mergedReceipts.set(receipt, message);
    return [];
  });
}

interface Ordered {
  readonly event: ProtocolEvent;
  readonly atUs: number;
}

/** Sorted by time. A receipt with an earlier time than its sending is moved forward. */
function inCausalOrder(events: readonly ProtocolEvent[]): Ordered[] {
  const lastOf = new Map<string, number>();
  const sentAt = new Map<string, number>();
  const timed = [...events].sort(byTime).map((event): Ordered => {
    let atUs = Math.max(event.atUs, lastOf.get(event.process) ?? 0);
    if (isReceived(event)) {
      const { from, sentAtUs } = event.what;
      atUs = Math.max(atUs, (sentAt.get(nameOf(from, sentAtUs)) ?? sentAtUs) + justAfterUs);
    }
    lastOf.set(event.process, atUs);
    if (isSent(event)) sentAt.set(nameOf(event.process, event.atUs), atUs);
    return { event, atUs };
  });
  return timed.sort((a, b) => a.atUs - b.atUs || byTime(a.event, b.event));
}

function byTime(a: ProtocolEvent, b: ProtocolEvent): number {
  return (
    a.atUs - b.atUs || Number(isReceived(a)) - Number(isReceived(b)) || a.process.localeCompare(b.process)
  );
}

/**
 * Line of a combined message. It is at the sending if the receiver was idle until the receipt, or at the
 * receipt if the sender was idle since the sending. Effects of the message always stay below it.
 */
function mergeAt(
  ordered: readonly Ordered[],
  sentIndex: number,
  receipt: Received,
): 'sending' | 'receipt' | 'neither' {
  const sent = ordered[sentIndex];
  let [receiverIdle, senderIdle] = [true, true];
  for (const { event, atUs } of ordered.slice(sentIndex + 1)) {
    if (sent === undefined || atUs - sent.atUs > oneStepWithinUs) break;
    if (event === receipt) return receiverIdle ? 'sending' : senderIdle ? 'receipt' : 'neither';
    if (event.process === receipt.process) receiverIdle = false;
    if (event.process === sent.event.process) senderIdle = false;
  }
  return 'neither';
}

/** An event can be reported twice: when it happens, and when the process is queried. */
export function distinctEvents(events: readonly ProtocolEvent[]): ProtocolEvent[] {
  return [
    ...new Map(events.map((event) => [`${event.process} ${event.atUs} ${event.what.kind}`, event])).values(),
  ];
}

function messageOf({ process, atUs, what }: Sent, receipt: Received | undefined): Message {
  const text =
    what.attempt !== undefined && what.attempt > 1 ? `${what.message} #${what.attempt}` : what.message;
  return {
    text,
    from: process,
    to: receipt?.process ?? what.to,
    sentAtUs: atUs,
    receivedAtUs: receipt?.atUs,
  };
}

function receivedMessage({ process, atUs, what }: Received): Message {
  return { text: what.message, from: what.from, to: process, sentAtUs: what.sentAtUs, receivedAtUs: atUs };
}

function nameOf(sender: string, sentAtUs: number): string {
  return `${sender} ${sentAtUs}`;
}

function isSent(event: ProtocolEvent): event is Sent {
  return event.what.kind === 'sent';
}

function isReceived(event: ProtocolEvent): event is Received {
  return event.what.kind === 'received';
}
