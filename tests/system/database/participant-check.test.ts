import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { DebitAccount } from '#contract/order/actions.js';
import type { Database } from '#database/postgres/database.js';
import type { Sql } from '#database/postgres/sql.js';
import type { BranchHandler } from '#transactions/participant/branch-handler.js';
import { defineHandler, refuse, type HandlerDefinition } from '#transactions/participant/define-handler.js';
import { debitAccount } from '#services/account/adapters/debit-account.js';
import { checkParticipant } from '../../participant-check/check-participant.js';
import { balanceOf, heldOf, newAccount } from '../integration/branch-fixtures.js';
import { changeAccount, withdraw, withdrawSteps } from '../integration/plain-handlers.js';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

const postgres = newPostgresForTest();
let database: Database;

beforeAll(async () => {
  database = await postgres.open('check', ['account']);
});
afterAll(() => postgres.remove());

async function arrange(sql: Sql) {
  const accountId = await newAccount(sql, 100);
  const observe = async () => ({
    balance: await balanceOf(sql, accountId),
    held: await heldOf(sql, accountId),
  });
  return { payload: { accountId, amountMinor: 30 }, observe };
}

const { tcc, ...withoutTcc } = withdrawSteps;
const nothing = async () => undefined;
const plain = (changed: Partial<HandlerDefinition<DebitAccount>>) =>
  defineHandler({ ...withdrawSteps, ...changed });
const setBalance = changeAccount('set', 'balance_minor = $2');

describe('the check of a participant', () => {
  it('accepts a right handler, on a server that it starts itself', () =>
    expect(
      checkParticipant({ handler: withdraw, arrange, migrations: 'services/account/adapters/migrations' }),
    ).resolves.toBeUndefined());

  it.each([
    ['a batching handler', debitAccount],
    ['a handler without steps for TCC', defineHandler(withoutTcc)],
  ])('accepts %s', (_, handler) =>
    expect(checkParticipant({ handler, arrange, database })).resolves.toBeUndefined(),
  );

  const broken: [string, BranchHandler<DebitAccount>, string][] = [
    ['compensates nothing', plain({ compensate: nothing }), 'apply, cancel'],
    ['keeps the reservation after a cancel', plain({ tcc: { ...tcc, cancel: nothing } }), 'try, cancel'],
    [
      'keeps the reservation after a confirm',
      plain({ tcc: { ...tcc, confirm: withdrawSteps.apply } }),
      'try, confirm',
    ],
    ['refuses a decision', plain({ compensate: async () => refuse('too-late') }), 'apply, cancel'],
    [
      'reads and writes without a lock',
      plain({
        apply: async (sql, { accountId, amountMinor }, key) =>
          setBalance(sql, { accountId, amountMinor: (await balanceOf(sql, accountId)) - amountMinor }, key),
      }),
      'apply and at once other apply',
    ],
    [
      'restores the former value',
      plain({
        compensate: (sql, { accountId }, key) => setBalance(sql, { accountId, amountMinor: 100 }, key),
      }),
      'apply, other apply, cancel',
    ],
    [
      'has a fence of its own that lets a duplicate through',
      {
        ...debitAccount,
        apply: async (sql, branches) => {
          const results = await debitAccount.apply(sql, branches);
          if (results[0]?.result === 'applied' && !results[0].fresh)
            await withdrawSteps.apply(sql, branches[0]!.payload, branches[0]!);
          return results;
        },
      },
      'apply, apply',
    ],
    [
      'has a fence of its own that forgets an early cancel',
      {
        ...debitAccount,
        cancel: async (sql, branches) =>
          (await debitAccount.find(sql, branches[0]!)) === undefined
            ? [{ fence: { state: 'cancelled' }, fresh: true }]
            : debitAccount.cancel(sql, branches),
      },
      'cancel, apply',
    ],
  ];

  it.each(broken)('prints the shortest failing sequence of a handler that %s', (_, handler, sequence) =>
    expect(checkParticipant({ handler, arrange, database })).rejects.toThrow(`fails after: ${sequence}\n`),
  );

  it('prints what was expected, and the error of a step', async () => {
    const handler = plain({ compensate: changeAccount('typo', 'balanse = $2') });
    await expect(checkParticipant({ handler, arrange, database })).rejects.toThrow(
      [
        'withdraw fails after: apply, cancel',
        '  expected  responses done, done; data { balance: 100, held: 0 }',
        '  actual    responses done, silent; data { balance: 70, held: 0 }',
        '  error     column "balanse" of relation "accounts" does not exist',
      ].join('\n'),
    );
  });

  it('does not pass if it cannot see the work', async () => {
    const blind = async (sql: Sql) => ({ ...(await arrange(sql)), observe: nothing });
    await expect(checkParticipant({ handler: withdraw, arrange: blind, database })).rejects.toThrow(
      'must see the work',
    );
  });
});
