/** A bad release of the account service: every debit is correct, but takes half a second longer. */
import { setTimeout as delay } from 'node:timers/promises';
import { NestFactory } from '@nestjs/core';
import { serve, ServiceAdapter, startOptions } from 'tristate-shop/service';
import { debitAccount } from '#services/account/account.module.js';
import { AppModule } from '#services/account/app.module.js';

/** Stands for a new call to a slow fraud check. */
const fraudCheckMs = 500;

const correct = { ...debitAccount };
// A saga, 2PC and 3PC debit with `apply`, and TCC begins with `try`.
for (const step of ['apply', 'try'] as const)
  debitAccount[step] = async (sql, branches) => {
    await delay(fraudCheckMs);
    return correct[step](sql, branches);
  };

await serve(await NestFactory.create(AppModule, new ServiceAdapter(), startOptions()));
