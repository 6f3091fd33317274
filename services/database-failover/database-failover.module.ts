import { Module, type BeforeApplicationShutdown, type OnModuleInit } from '@nestjs/common';
import { InstanceConfig } from '#service-kit/config/instance-config.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import { observeStore } from '#service-kit/traffic/observe-store.js';
import { Logger } from '#service-kit/logging/logger.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { DatabaseController } from './api/database.controller.js';
import { FailoverConfig, readFailoverConfig } from './config.js';
import { databasePaths } from '#contract/database/openapi.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { newDatabaseFailover, type DatabaseFailover } from './new-database-failover.js';
import { OTHER_ACTIVE } from './api/active-instance.js';
import { OtherInstances, servePromises } from './adapters/other-instances.js';
import { StoreLeadership } from './adapters/store-leadership.js';
import { recoverRecords } from './adapters/recovered-record.js';
import { WatchedClusters } from './watched-clusters.js';

const FAILOVER = Symbol('FAILOVER');

/** Monitors the servers of each cluster, and promotes a replica when a primary fails. */
@Module({
  imports: [CallsModule],
  controllers: [DatabaseController],
  providers: [
    { provide: FailoverConfig, useFactory: readFailoverConfig },
    {
      provide: FAILOVER,
      inject: [
        FailoverConfig,
        InstanceConfig,
        TransportConfig,
        Metrics,
        Logger,
        ServiceClients,
        ServiceServer,
      ],
      useFactory: openFailover,
    },
    {
      provide: OTHER_ACTIVE,
      inject: [FAILOVER],
      useFactory:
        ({ leadership }: DatabaseFailover) =>
        () =>
          leadership?.otherActive,
    },
    {
      provide: StoreLeadership,
      inject: [FAILOVER],
      useFactory: ({ leadership }: DatabaseFailover) => leadership,
    },
    {
      provide: WatchedClusters,
      inject: [FAILOVER],
      useFactory: ({ clusters }: DatabaseFailover) => new WatchedClusters(clusters),
    },
  ],
})
export class DatabaseFailoverModule implements OnModuleInit, BeforeApplicationShutdown {
  static readonly openApi = databasePaths;

  constructor(
    private readonly clusters: WatchedClusters,
    private readonly leadership: StoreLeadership | undefined,
  ) {}

  onModuleInit(): void {
    for (const { controller } of this.clusters.all) controller.start();
    this.leadership?.start();
  }

  async beforeApplicationShutdown(): Promise<void> {
    for (const { controller } of this.clusters.all) controller.stop();
    await this.leadership?.stop();
  }
}

async function openFailover(
  config: FailoverConfig,
  { name, advertisedHost, http }: InstanceConfig,
  { peers }: TransportConfig,
  metrics: Metrics,
  logger: Logger,
  clients: ServiceClients,
  server: ServiceServer | undefined,
): Promise<DatabaseFailover> {
  if (config.store !== undefined) observeStore(config.store.urls, metrics.traffic, config.store);
  await recoverRecords(config, logger);
  const others = new OtherInstances(clients, name, peers.get('database-failover') ?? []);
  const failover = newDatabaseFailover(config, metrics, logger, {
    address: `${advertisedHost}:${http.port}`,
    askOthers: () => others.promise(),
  });
  const { leadership } = failover;
  if (server !== undefined && leadership !== undefined)
    servePromises(server, name, () => leadership.promise());
  return failover;
}
