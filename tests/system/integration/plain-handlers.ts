import { debitAccountAction, type DebitAccount } from '#contract/order/actions.js';
import {
  defineHandler,
  refuse,
  type HandlerDefinition,
  type Step,
} from '#transactions/participant/define-handler.js';

/** Two further actions of the account service, as an author writes them: business SQL without a fence. */

/** Changes an account, and refuses with `code` if the condition does not hold. */
export const changeAccount =
  (name: string, change: string, condition = 'true', code = 'unknown-account'): Step<DebitAccount> =>
  async (sql, { accountId, amountMinor }) => {
    const text = `UPDATE account.accounts SET ${change} WHERE id = $1 AND ${condition} RETURNING id`;
    const rows = await sql.run({ name: `plain-${name}`, text }, [accountId, amountMinor]);
    return rows.length === 0 ? refuse(code) : undefined;
  };

const covered = ['balance_minor - held_minor >= $2', 'insufficient-funds'] as const;
const subtract = changeAccount('subtract', 'balance_minor = balance_minor - $2', ...covered);
const add = changeAccount('add', 'balance_minor = balance_minor + $2');

export const withdrawSteps = {
  action: { ...debitAccountAction, name: 'withdraw' },
  schema: 'account',
  apply: subtract,
  compensate: add,
  tcc: {
    try: changeAccount('hold', 'held_minor = held_minor + $2', ...covered),
    confirm: changeAccount('take', 'balance_minor = balance_minor - $2, held_minor = held_minor - $2'),
    cancel: changeAccount('release', 'held_minor = held_minor - $2'),
  },
} satisfies HandlerDefinition<DebitAccount>;

export const withdraw = defineHandler(withdrawSteps);

/** Its try only checks the account, so that nobody can spend the money before the decision. */
export const deposit = defineHandler({
  action: { ...debitAccountAction, name: 'deposit' },
  schema: 'account',
  apply: add,
  compensate: subtract,
  tcc: {
    try: changeAccount('check', 'balance_minor = balance_minor + 0 * $2::bigint'),
    confirm: add,
    cancel: async () => undefined,
  },
});
