import { maxAmountMinor } from '#contract/account/schemas.js';
import type { Sql } from '#database/postgres/sql.js';
import { undoneCode } from '#transactions/participant/branch-message.js';
import { defineHandler, refuse, type Step } from '#transactions/participant/define-handler.js';
import { accountLedger } from './account-ledger.js';
import { depositAction, withdrawAction, type Movement } from '../domain/branches.js';

/** Changes the account $1 by the amount $2. */
function change(name: string, assignments: string): Step<Movement> {
  const statement = {
    name: `transfer-${name}`,
    text: `UPDATE account.accounts SET ${assignments} WHERE id = $1`,
  };
  return (sql, { accountId, amountMinor }) => sql.run(statement, [accountId, amountMinor]);
}

const add = change('add', 'balance_minor = balance_minor + $2');
const subtract = change('subtract', 'balance_minor = balance_minor - $2');
const hold = change('hold', 'held_minor = held_minor + $2');
const release = change('release', 'held_minor = held_minor - $2');
const takeHeld = change('take-held', 'balance_minor = balance_minor - $2, held_minor = held_minor - $2');

const lockAccount = {
  name: 'transfer-lock-account',
  text: 'SELECT balance_minor AS balance, held_minor AS held FROM account.accounts WHERE id = $1 FOR UPDATE',
};

function ifCovered(step: Step<Movement>): Step<Movement> {
  return async (sql, movement, key) => {
    const [account] = await sql.run<{ balance: number; held: number }>(lockAccount, [movement.accountId]);
    if (account === undefined) return refuse('unknown-account');
    if (account.balance - account.held < movement.amountMinor) return refuse('insufficient-funds');
    return step(sql, movement, key);
  };
}

const findUnexplained = (sql: Sql, { accountId }: Movement): Promise<string[]> =>
  accountLedger.findUnexplained(sql, [accountId]);

export const withdraw = defineHandler({
  action: withdrawAction,
  schema: 'account',
  // A batch would lock accounts in the order of arrival, and deadlock with the debits of orders.
  runsAlone: true,
  apply: ifCovered(subtract),
  compensate: add,
  tcc: { try: ifCovered(hold), confirm: takeHeld, cancel: release },
  findUnexplained,
});

/** The engine's row of a tried deposit is its reservation of room below the maximum. */
const triedDeposits = {
  name: 'transfer-tried-deposits',
  text: `
    SELECT coalesce(sum((payload ->> 'amountMinor')::bigint), 0)::bigint AS incoming FROM account.branches
    WHERE is_tried AND action = '${depositAction.name}' AND payload ->> 'accountId' = $1`,
};

function ifRoom(step: Step<Movement>): Step<Movement> {
  return async (sql, movement, key) => {
    const [account] = await sql.run<{ balance: number }>(lockAccount, [movement.accountId]);
    if (account === undefined) return refuse('unknown-receiver');
    const [tried] = await sql.run<{ incoming: number }>(triedDeposits, [movement.accountId]);
    if (account.balance + (tried?.incoming ?? 0) + movement.amountMinor > maxAmountMinor)
      return refuse('balance-too-high');
    return step(sql, movement, key);
  };
}

/** A repair corrects a wrong deposit by `compensate` and `apply`, so this removes the code that `compensate` sets. */
const markCredited = {
  name: 'transfer-mark-credited',
  text: `UPDATE account.transfers SET is_credited = true, code = nullif(code, '${undoneCode}') WHERE id = $1`,
};
const markUndone = {
  name: 'transfer-mark-undone',
  text: `UPDATE account.transfers SET is_credited = false, code = coalesce(code, '${undoneCode}') WHERE id = $1`,
};

const credit: Step<Movement> = async (sql, movement, key) => {
  await add(sql, movement, key);
  await sql.run(markCredited, [key.gid]);
};
const nothing: Step<Movement> = () => Promise.resolve();

/** Its try adds no money, so that the receiver cannot spend it before the decision. */
export const deposit = defineHandler({
  action: depositAction,
  schema: 'account',
  runsAlone: true,
  apply: ifRoom(credit),
  async compensate(sql, movement, key) {
    await subtract(sql, movement, key);
    await sql.run(markUndone, [key.gid]);
  },
  tcc: { try: ifRoom(nothing), confirm: credit, cancel: nothing },
  findUnexplained,
});
