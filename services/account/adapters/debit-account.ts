import { debitAccountAction, type DebitAccount } from '#contract/order/actions.js';
import { only, type BranchHandler } from '#transactions/participant/branch-handler.js';
import { Fence } from '#transactions/participant/fence.js';
import { cancel, confirm, debit, hold, redo, undo } from './account-statements.js';
import { accountLedger } from '../transfers/adapters/account-ledger.js';

const fence = new Fence('account');

/** The branch that debits an order's total from an account. */
export const debitAccount: BranchHandler<DebitAccount> = {
  action: debitAccountAction,
  schema: 'account',
  reservations: 'account.holds',
  apply: (sql, branches) => fence.runFenced(sql, branches, debit, valuesOf),
  try: (sql, branches) => fence.runFenced(sql, branches, hold, valuesOf),
  confirm: (sql, keys) => fence.decide(sql, keys, confirm, ['tried']),
  cancel: (sql, branches) => fence.decide(sql, branches, cancel, ['applied', 'tried']),
  forbid: (sql, key) => fence.forbid(sql, key),
  redo: (sql, branch) => only(fence.runFenced(sql, [branch], redo, valuesOf)),
  undo: (sql, branch) => fence.undo(sql, branch, undo),
  inspect: (sql, goal) =>
    accountLedger.inspect(sql, goal, [{ key: goal.payload.accountId, amount: goal.payload.amountMinor }]),
  find: (sql, key) => fence.find(sql, key),
};

function valuesOf(debits: readonly DebitAccount[]): unknown[] {
  return [debits.map(({ accountId }) => accountId), debits.map(({ amountMinor }) => amountMinor)];
}
