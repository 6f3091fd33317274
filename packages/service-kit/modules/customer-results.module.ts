import { Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { sharedCluster } from '#contract/database/cluster-names.js';
import { contextOfService } from '#contract/service-names.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Metrics } from '../metrics/metrics.js';
import { countResults } from '../traffic/count-results.js';

/** Reports the results of orders, pages and log-ins in the pulse, and the services and databases on which they depend. */
@Module({})
export class CustomerResultsModule {
  constructor(
    { httpAdapter }: HttpAdapterHost,
    { traffic }: Metrics,
    { services, contains }: InstanceConfig,
    databases: ContextDatabases,
  ) {
    countResults(httpAdapter.getInstance(), traffic);
    const clusters = Object.entries(contextOfService)
      .filter(([service]) => contains.includes(service))
      .map(([service, context]): [string, string[]] => [
        service,
        databases.shardsOf(context).map(({ database }) => database.cluster ?? sharedCluster),
      ]);
    traffic.onPulse((pulse) => {
      pulse.declarations = services;
      pulse.clusters = Object.fromEntries(clusters);
    });
  }
}
