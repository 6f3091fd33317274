import type { CallOutcome, ProtocolEvent, What } from './protocol-event.js';
import { endOf } from './transaction-end.js';

/** The lane of the person who orders. */
export const customer = 'customer';

/** One request of the customer. No process of the shop records it. */
export interface CustomerCall {
  /** `retry`: the order again, under the same idempotency key. `look-up`: a read of the order. */
  readonly request: 'order' | 'transfer' | 'retry' | 'look-up';
  /** On the customer's clock, since the epoch. */
  readonly sentAtMs: number;
  readonly endedAtMs: number;
  /** The customer's knowledge of the order after this call. */
  readonly outcome: CallOutcome;
  /** Absent without a response. */
  readonly status?: number | undefined;
  /** Absent unless an instance has responded. */
  readonly servedBy?: string | undefined;
}

const answers = { success: 'confirmed', failure: 'rejected', timeout: 'unknown' } as const;

/** Adds the customer's first and last call to the events of the shop. The calls between them only repeat the timeout. */
export function withCustomer(
  events: readonly ProtocolEvent[],
  calls: readonly CustomerCall[] = [],
): readonly ProtocolEvent[] {
  const ordered = [...events].sort((a, b) => a.atUs - b.atUs);
  const [entry, first, last] = [ordered[0], calls[0], calls.at(-1)];
  if (entry === undefined || first === undefined || last === undefined) return events;
  const answered = ordered.find((event) => event.process === entry.process && hasOutcome(event.what));
  const causeUs = (first === last && first.outcome !== 'timeout' ? (answered ?? entry) : entry).atUs;
  // Corrects a customer's clock that would put the request after its effects, or the response before its cause.
  const skewUs = Math.min(
    entry.atUs - 2 - first.sentAtMs * 1000,
    Math.max(0, causeUs + 1 - last.endedAtMs * 1000),
  );
  const added: ProtocolEvent[] = [];
  let nowUs = 0;
  const add = (process: string, what: What, atMs = 0): number => {
    nowUs = Math.max(nowUs + 1, Math.round(atMs * 1000 + skewUs));
    added.push({ gid: entry.gid, process, atUs: nowUs, what });
    return nowUs;
  };
  const send = (from: string, to: string, message: string, atMs: number): void => {
    const sentAtUs = add(from, { kind: 'sent', message, to }, atMs);
    add(to, { kind: 'received', message, from, sentAtUs });
  };
  for (const { request, sentAtMs, endedAtMs, outcome, status, servedBy } of new Set([first, last])) {
    if (servedBy) {
      send(customer, servedBy, request, sentAtMs);
      if (request !== 'retry' && request !== 'look-up') nowUs = Math.max(nowUs, causeUs);
      send(servedBy, customer, `${status} ${answers[outcome]}`, endedAtMs);
    } else add(customer, { kind: 'sent', message: request, to: entry.process }, sentAtMs);
    if (first.outcome === 'timeout') add(customer, { kind: 'knows', outcome }, endedAtMs);
  }
  return [...events, ...added];
}

/** True for the event with which the process that the customer called learns the outcome. */
export function hasOutcome(what: What): boolean {
  return what.kind === 'ended' || (what.kind === 'received' && what.message.startsWith('execute: '));
}

/** The outcome of a branch's state or of an order's end, such as `aborted out-of-stock`. Undefined for an unknown code. */
export function outcomeOfCode(code: string): 'success' | 'failure' | undefined {
  const [name = ''] = code.split(' ');
  if (['refused', 'aborted', 'cancelled'].includes(name)) return 'failure';
  const done = ['applied', 'prepared', 'pre-committed', 'committed', 'tried', 'confirmed', 'redone'];
  return done.includes(name) ? 'success' : undefined;
}

/** The two truths of a timeout. Times count from the customer's first request. */
export interface Timeout {
  readonly waitedMs: number;
  /** The result of the customer's last call. Undefined if the customer has not asked again. */
  readonly found: CallOutcome | undefined;
  /** Undefined while the shop has no outcome. */
  readonly shop: { readonly outcome: 'success' | 'failure'; readonly afterMs: number } | undefined;
}

/** Returns undefined unless the customer's first call ended in a timeout. */
export function timeoutOf(events: readonly ProtocolEvent[]): Timeout | undefined {
  const ordered = [...events].sort((a, b) => a.atUs - b.atUs);
  const sinceStartMs = ({ atUs }: Pick<ProtocolEvent, 'atUs'>): number =>
    (atUs - (ordered[0]?.atUs ?? 0)) / 1000;
  const [timeout, later] = ordered.filter(({ what }) => what.kind === 'knows');
  if (timeout === undefined) return undefined;
  const end = endOf(ordered);
  const outcome = end && outcomeOfCode(end.outcome);
  return {
    waitedMs: sinceStartMs(timeout),
    found: later?.what.kind === 'knows' ? later.what.outcome : undefined,
    shop: end && outcome && { outcome, afterMs: sinceStartMs(end) },
  };
}
