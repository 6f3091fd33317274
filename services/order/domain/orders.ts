import type { AddedBranches } from '#contract/declarations.js';
import type { OrderData } from '#contract/order/order-data.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';

export type OrderStatus = 'PENDING' | 'CONFIRMED' | 'REJECTED';

/**
 * `local`: one ACID transaction, in stages with one database. `best-effort`: a sequence of transactions, in
 * stages with several databases and without a coordinator.
 */
export type OrderProtocol = CommitProtocolName | 'local' | 'best-effort';

/** Whether a coordinator executes the order. */
export function isCoordinated(protocol: OrderProtocol): protocol is CommitProtocolName {
  return protocol !== 'local' && protocol !== 'best-effort';
}

export interface RequestedItem {
  readonly sku: string;
  readonly quantity: number;
}

export interface OrderItem extends RequestedItem {
  /** Absent until inventory has responded. */
  readonly priceMinor?: number;
}

export interface PricedItem extends RequestedItem {
  readonly priceMinor: number;
}

export interface Order {
  /**
   * A UUIDv7 that contains its account's shard (order-shards.ts). It is also the gid of the order's
   * transaction.
   */
  readonly id: string;
  readonly accountId: string;
  readonly status: OrderStatus;
  readonly protocol: OrderProtocol;
  readonly items: readonly OrderItem[];
  readonly totalMinor: number | null;
  /** Reason for a rejection. */
  readonly code?: string;
  readonly createdAt: string;
  /** Stored with the order, so that it is resumed with the same branches. Only read while it is PENDING. */
  readonly addedBranches?: AddedBranches;
  /** Absent unless it has an entry. Stored and read like `addedBranches`. */
  readonly data?: OrderData;
}

export interface NewOrder extends Order {
  readonly idempotencyKey: string;
  /** Distinguishes a repeated request from a different one under the same key. */
  readonly requestHash: string;
}

export interface OrderPage {
  readonly items: readonly Order[];
  readonly total: number;
}

/** Port of the order storage. */
export abstract class Orders {
  /** `duplicate` if the account has used the key before. */
  abstract add(order: NewOrder): Promise<'added' | 'duplicate'>;
  abstract byKey(
    accountId: string,
    idempotencyKey: string,
  ): Promise<{ order: Order; requestHash: string } | undefined>;
  abstract byId(id: string): Promise<Order | undefined>;
  abstract ofAccount(accountId: string, page: number, pageSize: number): Promise<OrderPage>;
  /** Adds prices to an order that was stored without them. */
  abstract setPrices(id: string, items: readonly PricedItem[], totalMinor: number): Promise<void>;
  abstract reject(id: string, code: string): Promise<void>;
  /** Rejects an order unless it has prices. With them, its transaction may have begun, and only that can decide it. */
  abstract rejectUnpriced(id: string, code: string): Promise<void>;
  /** PENDING orders that are older than `olderThanMs` and must be finished, oldest first. */
  abstract unfinished(olderThanMs: number, limit: number): Promise<Order[]>;
}
