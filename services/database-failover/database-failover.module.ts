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
import { OTHER_ACTIVE } from './api/active-instance.js';
import { OtherInstances, servePromises } from './adapters/other-instances.js';
import { StoreLeadership } from './adapters/store-leadership.js';
import { recoverRecords } from './adapters/recovered-record.js';
import { WatchedClusters } from './watched-clusters.js';

/** Monitors the servers of each cluster, and promotes a replica when a primary fails. */
@Module({})
export class DatabaseFailoverModule implements OnModuleInit, BeforeApplicationShutdown {
  static readonly openApi = databasePaths;

  constructor(
    private readonly clusters: WatchedClusters,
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
            await recoverRecords(config, logger);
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
          provide: WatchedClusters,
          inject: [parts],
          useFactory: ({ clusters }: DatabaseFailover) => new WatchedClusters(clusters),
        },
      ],
    };
  }

  onModuleInit(): void {
    for (const { controller } of this.clusters.all) controller.start();
    this.leadership?.start();
  }

  async beforeApplicationShutdown(): Promise<void> {
    for (const { controller } of this.clusters.all) controller.stop();
    await this.leadership?.stop();
  }
}

export const databaseFailoverService: ServiceDefinition = {
  name: 'database-failover',
  migrations: [],
  modules: (config) => [DatabaseFailoverModule.register(config)],
};
