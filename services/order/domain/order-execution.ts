import type { AddedBranches } from '#contract/declarations.js';
import type { FieldError } from '#contract/errors/problem.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { Branch } from '#transactions/branches/branch.js';
import type { NewOrder, Order, PricedItem } from './orders.js';

/** A new order with known prices. */
export interface PricedOrder extends NewOrder {
  readonly items: readonly PricedItem[];
  readonly totalMinor: number;
}

/** Delay before a client may retry an order that had no effect because of an overload. */
export const overloadRetryMs = 1_000;

export type ExecutionResult =
  | { outcome: 'committed' }
  | { outcome: 'rejected'; code: string }
  /** Unknown at the deadline: the work may have been done, or may still be done. */
  | { outcome: 'unknown' }
  /** No effect, because of an overload. */
  | { outcome: 'overloaded'; retryAfterMs: number }
  /** No effect: the account has used the idempotency key before. */
  | { outcome: 'duplicate' };

/**
 * Executes an order: in one local transaction if all data is in one database; otherwise through the
 * coordinator; without a coordinator, in one local transaction after the other.
 */
export abstract class OrderExecution {
  /** The branches that added services have in each new order; undefined if there are none. */
  abstract readonly addedBranches?: AddedBranches | undefined;
  /**
   * Returns the errors that an added service finds in the payload of its branch, or undefined if it does not respond.
   * Absent in stages without added branches.
   */
  abstract checkPayload?(branch: Branch, deadlineAtMs: number): Promise<readonly FieldError[] | undefined>;
  /** The protocol that is stored with an order, if the client requests `asked`. */
  abstract protocolOf(asked: CommitProtocolName): Order['protocol'];
  /** Stores the order and executes it. `deadlineAtMs`: epoch milliseconds. */
  abstract place(order: PricedOrder, deadlineAtMs: number): Promise<ExecutionResult>;
  /** Continues a stored order. */
  abstract resume(order: Order, deadlineAtMs: number): Promise<ExecutionResult>;
}
