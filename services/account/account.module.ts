import { Module, type OnModuleInit } from '@nestjs/common';
import { Audit, Participant, participantMigrations } from 'tristate-shop/participant';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { CustomerResultsModule } from '#service-kit/modules/customer-results.module.js';
import type { SchemaMigrations } from '#service-kit/process/schemas.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { AccountsController } from './api/accounts.controller.js';
import { accountPaths } from '#contract/account/openapi.js';
import { AccountConfig, readAccountConfig } from './config.js';
import { PostgresAccounts } from './adapters/accounts.js';
import { AccountAudit } from './adapters/account-audit.js';
import { debitAccount } from './adapters/debit-account.js';
import { deposit, withdraw } from './transfers/adapters/handlers.js';
import { TransfersModule } from './transfers/transfers.module.js';

/** Accounts with their balances, and the login of their owners. */
@Module({
  imports: [CustomerResultsModule, TransfersModule],
  controllers: [AccountsController],
  providers: [
    { provide: AccountConfig, useFactory: readAccountConfig },
    typedFactory({
      provide: PostgresAccounts,
      inject: [ContextDatabases],
      useFactory: ({ account }) => new PostgresAccounts(account.database, account.reader.own),
    }),
  ],
})
export class AccountModule implements OnModuleInit {
  static readonly openApi = accountPaths;

  constructor(
    private readonly databases: ContextDatabases,
    private readonly participant: Participant,
    private readonly audit: Audit,
  ) {}

  onModuleInit(): void {
    // `debitAccount` must come first. The first handler also commits or aborts the prepared batches that version 0.1
    // has left behind (see LegacyBatches), and these batches contain only debits.
    for (const handler of [debitAccount, withdraw, deposit]) this.participant.register(handler);
    this.audit.register('account', new AccountAudit(this.databases.account.database));
  }
}

export const accountMigrations: readonly SchemaMigrations[] = participantMigrations(
  'account',
  'services/account/adapters/migrations',
);

export { debitAccount };
