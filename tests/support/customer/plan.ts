import type { ConnectionOptions } from './connection.js';
import type { Account, Deal, OrderBody, TransferBody } from './deal.js';

/** The protocols that promise atomicity. `none` violates the invariants on purpose. */
export const atomicProtocols = ['saga', 'tcc', '2pc', '3pc'] as const;
export const richMinor = 1_000_000_000;
/**
 * A balance below every price and transfer amount. Orders and transfers from an account with this balance fail at the
 * payment, so the shop must roll them back.
 */
export const poorMinor = 1;
const transferMinor = 100;

/** How a customer behaves. `defaultPlan` has the defaults. */
export interface Plan extends ConnectionOptions {
  /** The opening balance of each account. */
  readonly balances: readonly number[];
  /** Each account cycles through all combinations of kind and protocol. Transfers need at least two accounts. */
  readonly kinds: readonly Deal['kind'][];
  /** `undefined` stands for the shop's default protocol. */
  readonly protocols: readonly (string | undefined)[];
  /** The products to order. If the list is empty, the customer picks well-stocked products from the catalogue. */
  readonly skus: readonly string[];
  /**
   * The number of products in each order. Above 1, accounts that are adjacent in `balances` order overlapping sets of
   * products, so their orders compete for the same stock.
   */
  readonly itemsPerOrder: number;
  /**
   * The sku of a product that does not exist or has little stock. Every tenth request orders this product, unless that
   * request is a transfer.
   */
  readonly soldOut: string | undefined;
  /** If true, the audit checks the stock. Set it to false if other customers buy the same products. */
  readonly checksStock: boolean;
  /**
   * What the customer does after a 202. `poll` only reads the status, which proves that the shop finishes the order or
   * transfer by itself. `resend` repeats the POST, which tests how the shop handles a retry. `both`
   * alternates between the two.
   */
  readonly whilePending: 'poll' | 'resend' | 'both';
  /** If true, each response about an order or a transfer is followed by the reads of read-effects.ts. */
  readonly readsEffects: boolean;
  /** If true, `readsEffects` includes the shipment of each order. The shop must run examples/shipping. */
  readonly readsShipments: boolean;
  /**
   * If true, the audit accepts that acknowledged writes are lost or changed, as can happen with asynchronous replicas.
   * Balances and stock must still match the confirmed orders and transfers.
   */
  readonly allowsLosses: boolean;
}

export const defaultPlan: Plan = {
  balances: [richMinor],
  kinds: ['order'],
  protocols: [undefined],
  skus: [],
  itemsPerOrder: 1,
  soldOut: undefined,
  checksStock: true,
  whilePending: 'poll',
  readsEffects: false,
  readsShipments: false,
  allowsLosses: false,
  usesSession: false,
  answerTimeoutMs: 20_000,
  deadlineMs: 120_000,
};

/** The client that the manual describes. Its history gives the checker the most to judge. */
export const watchful = {
  usesSession: true,
  whilePending: 'both',
  readsEffects: true,
} as const satisfies Partial<Plan>;

export function richAccounts(count: number): number[] {
  return Array.from({ length: count }, () => richMinor);
}

/** Orders and transfers under all atomic protocols, with one account for each pair of kind and protocol. */
export const allDeals = {
  balances: richAccounts(8),
  kinds: ['order', 'transfer'],
  protocols: atomicProtocols,
} as const satisfies Partial<Plan>;

/** Orders that compete for products. One account cannot pay, so that some orders must be undone midway. */
export const competingOrders = {
  balances: [...richAccounts(5), poorMinor],
  protocols: ['saga', 'tcc', '2pc'],
  itemsPerOrder: 2,
  usesSession: true,
  deadlineMs: 20_000,
} as const satisfies Partial<Plan>;

/**
 * A plan for orders at a fixed rate without retries. Afterwards the customer resends each order that has no outcome
 * yet, with the same idempotency key.
 */
export const steadyOrders = {
  balances: richAccounts(6),
  skus: ['MUG-BLU-1', 'MUG-BLU-2', 'MUG-BLU-3', 'MUG-BLU-4'],
  whilePending: 'resend',
  answerTimeoutMs: 30_000,
} as const satisfies Partial<Plan>;

/**
 * Returns the body of an order for the account at `payerIndex`. Different accounts get different products where
 * possible, so that a blocked order delays few other orders.
 */
export function planOrder({ skus, itemsPerOrder }: Plan, payerIndex: number): OrderBody {
  const chosen = Array.from(
    { length: itemsPerOrder },
    (_, item) => skus[(payerIndex + item) % skus.length] ?? '',
  );
  return { items: [...new Set(chosen)].map((sku) => ({ sku, quantity: 1 })) };
}

/**
 * Returns the body of a transfer from the account at `payerIndex`. Accounts pay each other in pairs, so that transfers
 * in opposite directions collide. A partner that started with at most `poorMinor` must stay unable to pay, so the
 * transfer goes to the first other account that can pay. If no other account can pay, it goes to the first other account.
 */
export function planTransfer(accounts: readonly Account[], payerIndex: number): TransferBody {
  const others = accounts.filter((_, index) => index !== payerIndex);
  const candidates = [accounts[payerIndex ^ 1], ...others];
  const receiver =
    candidates.find((account) => (account?.opening.balanceMinor ?? 0) > poorMinor) ?? others[0];
  if (receiver === undefined) throw new Error('A transfer needs a second account');
  return { toAccountId: receiver.id, amountMinor: transferMinor };
}
