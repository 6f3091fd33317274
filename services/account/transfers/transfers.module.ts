import { Module, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { Logger } from '#service-kit/logging/logger.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { Trace } from '#service-kit/trace/trace.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { CoordinatedTransfers } from './adapters/coordinated-transfers.js';
import { LocalTransfers } from './adapters/local-transfers.js';
import { PostgresTransfers } from './adapters/transfers.js';
import { TransfersController } from './api/transfers.controller.js';
import { SendTransfer } from './domain/send-transfer.js';
import { TransferExecution, type Transfer } from './domain/transfers.js';

/** Begins transfers between two accounts. `AccountModule` registers the handlers of their branches. */
@Module({
  controllers: [TransfersController],
  providers: [
    typedFactory({
      provide: PostgresTransfers,
      inject: [ContextDatabases],
      useFactory: ({ account }) => new PostgresTransfers(account.database, account.reader.outcomes),
    }),
    typedFactory({
      provide: TransferExecution,
      inject: [ContextDatabases, PostgresTransfers, CoordinatorClient, Trace],
      useFactory: ({ account }, transfers, coordinator: CoordinatorClient | undefined, trace) =>
        coordinator === undefined
          ? new LocalTransfers(account.database, trace)
          : new CoordinatedTransfers(transfers, coordinator, account.database.members),
    }),
    typedFactory({
      provide: SendTransfer,
      inject: [PostgresTransfers, TransferExecution],
      useFactory: (transfers, execution) => new SendTransfer(transfers, execution),
    }),
  ],
})
export class TransfersModule implements OnApplicationBootstrap, BeforeApplicationShutdown {
  /** A local transfer is never left PENDING. */
  private readonly resumeLoop: ResumeLoop<Transfer> | undefined;

  constructor(execution: TransferExecution, logger: Logger) {
    if (execution instanceof CoordinatedTransfers) this.resumeLoop = new ResumeLoop(execution, logger);
  }

  onApplicationBootstrap(): void {
    this.resumeLoop?.start();
  }

  beforeApplicationShutdown(): void {
    this.resumeLoop?.stop();
  }
}
