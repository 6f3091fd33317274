import type { CustomerCall } from '#protocols/trace/customer.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import type { Outcome } from './attempt-outcome.js';
import type { PlaceOrder } from './shop.js';

/** An order that the console placed. Its customer is not a part of it. */
export interface PlacedOrder {
  readonly gid: string;
  readonly atMs: number;
  readonly stage: number | undefined;
  readonly items: PlaceOrder['items'];
  readonly protocol?: PlaceOrder['protocol'];
  readonly cause?: PlaceOrder['cause'];
  /** The processes that the cause `pause` has stopped. */
  readonly paused?: readonly string[];
  /** True if the order has ended without reaching `cause`. */
  readonly isFaultIdle?: true;
  readonly outcome: Outcome;
  /** Time until the customer knew the outcome. Absent while it is unknown. */
  readonly waitedMs?: number;
  /** The first attempt, and the latest attempt up to the outcome. */
  readonly calls?: readonly CustomerCall[];
}

/** Response of `GET /api/orders/{gid}/events`. */
export interface RecordedOrder {
  readonly gid: string;
  /** A commit protocol, or `local` or `best-effort` at stages without a coordinator. */
  readonly protocol?: string;
  /** Absent while the outcome is open. */
  readonly outcome?: 'committed' | 'aborted';
  readonly events: readonly ProtocolEvent[];
  /** Processes that did not respond, so that their events may be missing. */
  readonly missing: readonly string[];
  /** True if the shop no longer has the order, or does not respond. The console then sends its own copy. */
  readonly isCopy: boolean;
  /** Absent if the console did not place the order. */
  readonly placed?: PlacedOrder;
}
