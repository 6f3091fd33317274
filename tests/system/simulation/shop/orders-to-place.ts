import type { CommitProtocolName } from '#protocols/commit/catalogue.js';

/**
 * Amount that an order takes from one row of a participant: a quantity of a product, or money of an account.
 */
export interface Portion {
  readonly row: number;
  readonly amount: number;
}

/** Branches of an order, in this order. Each one has its own participant. */
export const branchNames = ['inventory', 'account', 'order'] as const;
export const actionNames: readonly string[] = ['reserveStock', 'debitAccount', 'confirmOrder'];
export const branchCount = branchNames.length;
export const orderBranch = 2;

/** One execution of an order. Its gid is its index in the list of all transactions. */
export interface Transaction {
  readonly gid: number;
  /** Idempotency key of the customer, for which at most one payment is allowed. */
  readonly key: number;
  readonly protocol: CommitProtocolName;
  /** Amounts of each branch. The order's own branch has none. */
  readonly portions: readonly (readonly Portion[])[];
  /** See `Wish`. */
  readonly isWithdrawn?: boolean | undefined;
}

const uuidStart = '00000000-0000-7000-8000-';
const digits = 12;

/** The id of a transaction in messages and statements, which is a UUID. */
export function gidOf(index: number): string {
  return uuidStart + index.toString(16).padStart(digits, '0');
}

/** The reverse of `gidOf`. More text may follow the id. */
export function indexOfGid(gid: string): number {
  return Number.parseInt(gid.slice(uuidStart.length, uuidStart.length + digits), 16);
}
