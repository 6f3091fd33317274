import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

/** One real example of what went wrong in an experiment. Its times count from the start of the trial's measurement. */
export interface CustomerCase {
  readonly kind: CaseKind;
  readonly variant: string;
  /** Counted from 1. */
  readonly round: number;
  readonly title: CaseText;
  /** One sentence. Absent in reports of earlier releases. */
  readonly cause?: CaseText;
  /** The customer's requests, and what happened to the shop meanwhile, in the order of time. */
  readonly story: readonly StoryLine[];
  /** The shop's records after the shop had settled. Empty for a request that was no order. */
  readonly books: readonly CaseText[];
  readonly orders: readonly CaseOrder[];
}

/** `broken-invariant`: the invariant names no order, so the case has an order that may have caused the violation. */
export type CaseKind =
  | 'double-charge'
  | 'lost-order'
  | 'damaged-order'
  | 'half-done-order'
  | 'broken-invariant'
  | 'stale-read'
  | 'wrong-answer'
  | 'failed-request'
  | 'slow-request';

export interface CaseText {
  readonly en: string;
  readonly zh: string;
}

export interface StoryLine {
  readonly atMs: number;
  readonly actor: 'customer' | 'fault' | 'shop';
  readonly text: CaseText;
  /** The remaining fields are set only for a request of the customer. */
  readonly idempotencyKey?: string | undefined;
  readonly answer?: CaseText;
}

export interface CaseOrder {
  readonly id: string;
  /** The heading of the diagram. It also says whether events are missing. */
  readonly caption: CaseText;
  /** Empty if no process remembers the order. */
  readonly events: readonly ProtocolEvent[];
  /** The start of the measurement, on the clock of the events. */
  readonly startUs: number;
  /** The beginnings and ends of the timeline's steps, on the same clock. */
  readonly moments: readonly { readonly atUs: number; readonly text: string; readonly zh?: string }[];
}
