import {
  Module,
  type BeforeApplicationShutdown,
  type DynamicModule,
  type OnModuleInit,
} from '@nestjs/common';
import type { ProcessConfig } from '#service-kit/config/process-config.js';
import { Logger } from '#service-kit/logging/logger.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { DatabaseController } from './api/database.controller.js';
import { databasePaths } from '#contract/database/openapi.js';
import { newDatabaseFailover, type DatabaseFailover } from './new-database-failover.js';
import { Operator } from './operator.js';
import { OTHER_ACTIVE } from './api/active-instance.js';
import { OtherInstances, servePromises } from './adapters/other-instances.js';
import { StoreLeadership } from './adapters/store-leadership.js';
import { recoverRecord } from './adapters/recovered-record.js';
import { FailoverController } from './failover-controller.js';

/** Monitors the primary and its replicas, and promotes a replica when the primary fails. */
@Module({})
export class DatabaseFailoverModule implements OnModuleInit, BeforeApplicationShutdown {
  static readonly openApi = databasePaths;

  constructor(
    private readonly controller: FailoverController,
    private readonly leadership: StoreLeadership | undefined,
  ) {}

  static register(config: ProcessConfig): DynamicModule {
    const parts = Symbol('parts');
    return {
      module: DatabaseFailoverModule,
      controllers: [DatabaseController],
      providers: [
        {
          provide: parts,
          inject: [Metrics, Logger, ServiceClients, ServiceServer],
          useFactory: async (
            metrics: Metrics,
            logger: Logger,
            clients: ServiceClients,
            server: ServiceServer | undefined,
          ): Promise<DatabaseFailover> => {
            await recoverRecord(config, logger);
            const others = new OtherInstances(
              clients,
              config.name,
              config.peers.get('database-failover') ?? [],
            );
            const failover = newDatabaseFailover(config, metrics, logger, {
              address: `${config.advertisedHost}:${config.http.port}`,
              askOthers: () => others.promise(),
            });
            const { leadership } = failover;
            if (server !== undefined && leadership !== undefined)
              servePromises(server, config.name, () => leadership.promise());
            return failover;
          },
        },
        {
          provide: OTHER_ACTIVE,
          inject: [parts],
          useFactory:
            ({ leadership }: DatabaseFailover) =>
            () =>
              leadership?.otherActive,
        },
        {
          provide: StoreLeadership,
          inject: [parts],
          useFactory: ({ leadership }: DatabaseFailover) => leadership,
        },
        {
          provide: FailoverController,
          inject: [parts],
          useFactory: ({ controller }: DatabaseFailover) => controller,
        },
        {
          provide: Operator,
          inject: [parts],
          useFactory: ({ operator }: DatabaseFailover) => operator,
        },
      ],
    };
  }

  onModuleInit(): void {
    this.controller.start();
    this.leadership?.start();
  }

  async beforeApplicationShutdown(): Promise<void> {
    this.controller.stop();
    await this.leadership?.stop();
  }
}

export const databaseFailoverService: ServiceDefinition = {
  name: 'database-failover',
  migrations: [],
  modules: (config) => [DatabaseFailoverModule.register(config)],
};
