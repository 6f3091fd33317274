import { Inject, Module, type DynamicModule, type OnModuleInit } from '@nestjs/common';
import { Audit } from '#transactions/audit/audit.js';
import { BooksController } from '#transactions/audit/books.controller.js';
import type { ProcessConfig } from '#service-kit/config/process-config.js';
import { ContextDatabases, requireDatabases } from '#database/contexts/context-databases.js';
import { BranchesController } from '#transactions/participant/branches.controller.js';
import { Participant } from '#transactions/participant/participant.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { participation } from '#transactions/participation.js';
import { AccountsController } from './api/accounts.controller.js';
import { accountPaths } from '#contract/account/openapi.js';
import { PostgresAccounts } from './adapters/accounts.js';
import { AccountAudit } from './adapters/audit.js';
import { debitAccount } from './adapters/debit-account.js';

/** Accounts with their balances, and the login of their owners. */
@Module({})
export class AccountModule implements OnModuleInit {
  static readonly openApi = accountPaths;

  constructor(
    @Inject(ContextDatabases) private readonly databases: ContextDatabases | undefined,
    @Inject(Participant) private readonly participant: Participant,
    @Inject(Audit) private readonly audit: Audit,
  ) {}

  static register({ transport }: Pick<ProcessConfig, 'transport'>): DynamicModule {
    return {
      module: AccountModule,
      controllers: [
        AccountsController,
        ...(transport === 'rest' ? [BranchesController, BooksController] : []),
      ],
      providers: [
        {
          provide: PostgresAccounts,
          inject: [ContextDatabases],
          useFactory: (databases: ContextDatabases | undefined) => {
            const { database, reader } = requireDatabases(databases).account;
            return new PostgresAccounts(database, reader.own);
          },
        },
      ],
    };
  }

  onModuleInit(): void {
    this.participant.register(debitAccount);
    const books = new AccountAudit(requireDatabases(this.databases).account.database);
    this.audit.register('account', books);
  }
}

export const accountService: ServiceDefinition = {
  name: 'account',
  migrations: participantMigrations('account', 'services/account/adapters/migrations'),
  extension: participation,
  modules: (config) => [AccountModule.register(config)],
};
