import { z } from 'zod';
import { branchOf, type Action, type Branch } from '#transactions/branches/branch.js';
import type { NewTransfer } from './transfers.js';

const movement = z.object({ accountId: z.guid().lowercase(), amountMinor: z.int().positive() });
export type Movement = z.infer<typeof movement>;

export const withdrawAction: Action<Movement> = {
  participant: 'account',
  name: 'withdraw',
  payload: movement,
  routingKey: ({ accountId }) => accountId,
  countsAsOrder: false,
};
export const depositAction: Action<Movement> = { ...withdrawAction, name: 'deposit' };

/**
 * The deposit is last, so a saga never takes back money that the receiver may have spent. Branches that keep their locks
 * show nothing before the decision. They go by account id instead, so that opposite transfers cannot deadlock.
 */
export function branchesOf(
  { fromAccountId, toAccountId, amountMinor }: NewTransfer,
  keepsLocks: boolean,
): Branch<Movement>[] {
  const branches = [
    branchOf(withdrawAction, { accountId: fromAccountId, amountMinor }),
    branchOf(depositAction, { accountId: toAccountId, amountMinor }),
  ];
  return keepsLocks && toAccountId < fromAccountId ? branches.toReversed() : branches;
}
