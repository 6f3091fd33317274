/**
 * A bad release of the account service: every debit reports success at once, but its transaction is rolled back instead
 * of committed. The order is confirmed and takes its stock, and the customer keeps the money.
 */
import type { PrimaryAccess } from '#database/postgres/durability.js';
import type { Session, Sql } from '#database/postgres/sql.js';
import { NestFactory } from '@nestjs/core';
import { serve, ServiceAdapter, startOptions } from 'tristate-shop/service';
import { debitAccount } from '#services/account/account.module.js';
import { AppModule } from '#services/account/app.module.js';

async function inTransaction<Result>(sql: Sql, work: (session: Session) => Promise<Result>): Promise<Result> {
  const run = async (session: Session, begin: string, end: string): Promise<Result> => {
    await session.command(begin);
    const result = await work(session);
    await session.command(end);
    return result;
  };
  // The bug: the first `ROLLBACK` below should be `COMMIT`, and the second should be `RELEASE`. There are two cases,
  // because `sql` is the connection pool in a saga, but a connection with an open transaction in 2PC and 3PC.
  if ('session' in sql) return (sql as PrimaryAccess).session((session) => run(session, 'BEGIN', 'ROLLBACK'));
  return run(sql as Session, 'SAVEPOINT debit', 'ROLLBACK TO debit');
}

const correct = { ...debitAccount };
debitAccount.apply = (sql, branches) => inTransaction(sql, (session) => correct.apply(session, branches));

await serve(await NestFactory.create(AppModule, new ServiceAdapter(), startOptions()));
