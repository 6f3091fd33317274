import type { ConnectionOptions } from './connection.js';
import type { Account, Deal, OrderBody, TransferBody } from './deal.js';

/** The protocols that promise atomicity. `none` violates the invariants on purpose. */
export const atomicProtocols = ['saga', 'tcc', '2pc', '3pc'] as const;
export const richMinor = 1_000_000_000;
/** Less than any product or transfer costs, so that the deals of such an account must be undone midway. */
export const poorMinor = 1;
const transferMinor = 100;

/** How a customer behaves. `defaultPlan` has the defaults. */
export interface Plan extends ConnectionOptions {
  /** The opening balance of each account. */
  readonly balances: readonly number[];
  /** Each account takes all pairs of kind and protocol in turn. Transfers need two accounts. */
  readonly kinds: readonly Deal['kind'][];
  /** `undefined` stands for the shop's default protocol. */
  readonly protocols: readonly (string | undefined)[];
  /** The products to order. If it is empty, the customer takes plentiful products from the catalogue. */
  readonly skus: readonly string[];
  /** With more than one item, the orders of neighbouring accounts compete for a product. */
  readonly itemsPerOrder: number;
  /** A product that is missing or scarce. Every tenth deal orders it. */
  readonly soldOut: string | undefined;
  /** Set it to false if others buy the same products. */
  readonly checksStock: boolean;
  /** After a 202, `poll` proves that the shop finishes a deal by itself, and `resend` tests the path of a retry. */
  readonly whilePending: 'poll' | 'resend';
  /** For asynchronous replicas: acknowledged writes may be lost or changed. The sums must still be right. */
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
  allowsLosses: false,
  usesSession: false,
  answerTimeoutMs: 20_000,
  deadlineMs: 120_000,
};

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

/** For a stream at a fixed rate without retries. Afterwards the customer repeats each open order under its key. */
export const steadyOrders = {
  balances: richAccounts(6),
  skus: ['MUG-BLU-1', 'MUG-BLU-2', 'MUG-BLU-3', 'MUG-BLU-4'],
  whilePending: 'resend',
  answerTimeoutMs: 30_000,
} as const satisfies Partial<Plan>;

/** Each account has products of its own as far as there are enough, so that a blocked deal holds up few others. */
export function planOrder({ skus, itemsPerOrder }: Plan, payerIndex: number): OrderBody {
  const chosen = Array.from(
    { length: itemsPerOrder },
    (_, item) => skus[(payerIndex + item) % skus.length] ?? '',
  );
  return { items: [...new Set(chosen)].map((sku) => ({ sku, quantity: 1 })) };
}

/** Pairs of accounts pay each other, so that opposite transfers meet. A poor account gets nothing, and stays poor. */
export function planTransfer(accounts: readonly Account[], payerIndex: number): TransferBody {
  const others = accounts.filter((_, index) => index !== payerIndex);
  const partner = accounts[payerIndex ^ 1];
  const receiver = partner !== undefined && partner.opening.balanceMinor > poorMinor ? partner : others[0];
  if (receiver === undefined) throw new Error('A transfer needs a second account');
  return { toAccountId: receiver.id, amountMinor: transferMinor };
}
