/** A bad release of the account service: every debit is correct, but takes half a second longer. */
import { setTimeout as delay } from 'node:timers/promises';
import { runProcess } from '#service-kit/process/run-process.js';
import { accountService, debitAccount } from '#services/account/account.module.js';

/** Stands for a new call to a slow fraud check. */
const fraudCheckMs = 500;

const correct = { ...debitAccount };
// A saga, 2PC and 3PC debit with `apply`, and TCC begins with `try`.
for (const step of ['apply', 'try'] as const)
  debitAccount[step] = async (sql, branches) => {
    await delay(fraudCheckMs);
    return correct[step](sql, branches);
  };

await runProcess(accountService);
