import { Module, type OnApplicationBootstrap, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Database } from '#database/postgres/database.js';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import {
  readTransactionsConfig,
  TransactionsConfig,
  type TransactionsOptions,
} from '#service-kit/config/transactions-config.js';
import { Logger } from '#service-kit/logging/logger.js';
import { configurableModule } from '#service-kit/modules/configurable-module.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { Audit } from '../audit/audit.js';
import { CoordinatorClient, coordinatorClientProvider } from '../client/coordinator-client.js';
import { ResumeLoop } from '../client/resume-loop.js';
import { Initiator } from '../initiator/initiator.js';
import { IntentBook } from '../initiator/intent-book.js';
import { ServiceIntents, type NewIntent, type StoredIntent } from '../initiator/service-intents.js';
import { Transactions } from '../initiator/transactions.js';
import { Participant } from '../participant/participant.js';

export interface InitiatorOptions extends TransactionsOptions {
  /** The schema that `initiatorMigrations` has got. */
  readonly schema: string;
}

abstract class InitiatorConfig extends TransactionsConfig {
  abstract readonly schema: string;
}

const complete = ({ schema, ...options }: InitiatorOptions): InitiatorConfig =>
  Object.assign(readTransactionsConfig(options), { schema });

/**
 * Provides `Transactions` to a service that begins transactions, and finishes them after a crash. It needs
 * `ParticipantModule`, and `DatabaseModule` with `initiatorMigrations`.
 */
@Module({
  imports: [CallsModule],
  providers: [
    coordinatorClientProvider,
    typedFactory({
      provide: ServiceIntents,
      inject: [InitiatorConfig, InstanceConfig, Database, ConsistentReader],
      useFactory: ({ schema }, { service }, database, reader) =>
        new ServiceIntents(service, schema, database, reader.outcomes),
    }),
    typedFactory({
      provide: Initiator<NewIntent, StoredIntent>,
      inject: [ServiceIntents, InstanceConfig, CoordinatorClient, Database],
      useFactory: (
        intents,
        { service, services },
        coordinator: CoordinatorClient | undefined,
        { members },
      ) => {
        const { calls = [], participant } = services[service] ?? {};
        if (participant !== true)
          throw new Error(
            `${service} records outcomes in a branch of its own: set services.${service}.participant to true`,
          );
        if (!calls.includes('coordinator') || coordinator === undefined)
          throw new Error(`${service} begins transactions: add coordinator to services.${service}.calls`);
        return new Initiator<NewIntent, StoredIntent>(intents, { name: service, coordinator, members });
      },
    }),
    typedFactory({
      provide: Transactions,
      inject: [ServiceIntents, Initiator<NewIntent, StoredIntent>, InitiatorConfig],
      useFactory: (intents, initiator: Initiator<NewIntent, StoredIntent>, config) =>
        new Transactions(intents, initiator, config),
    }),
  ],
  exports: [Transactions],
})
export class InitiatorModule
  extends configurableModule<InitiatorOptions>(InitiatorConfig, complete)
  implements OnModuleInit, OnApplicationBootstrap, OnModuleDestroy
{
  private readonly resumeLoop: ResumeLoop<StoredIntent>;

  constructor(
    initiator: Initiator<NewIntent, StoredIntent>,
    logger: Logger,
    private readonly config: InitiatorConfig,
    private readonly instance: InstanceConfig,
    private readonly intents: ServiceIntents,
    private readonly database: Database,
    private readonly participant: Participant,
    private readonly audit: Audit,
  ) {
    super();
    this.resumeLoop = new ResumeLoop<StoredIntent>(
      {
        unfinished: (olderThanMs, limit) => intents.unfinished(olderThanMs, limit),
        resume: (intent, deadlineAtMs) => initiator.resume(intent, deadlineAtMs),
      },
      logger,
    );
  }

  onModuleInit(): void {
    const { audit, database, config } = this;
    this.participant.register(this.intents.newHandler());
    audit.register(this.instance.service, new IntentBook(database, config.schema, audit.invariants));
  }

  onApplicationBootstrap(): void {
    this.resumeLoop.start();
  }

  onModuleDestroy(): void {
    this.resumeLoop.stop();
  }
}
