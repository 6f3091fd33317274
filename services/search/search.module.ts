import { Module, type DynamicModule, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { Database, requireDatabase } from '#database/postgres/database.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { SearchController } from './api/search.controller.js';
import { IndexFollower } from './adapters/index-follower.js';
import { PostgresProducts } from './adapters/stored-products.js';

/** The product search, with its own index in memory. */
@Module({})
export class SearchModule implements OnModuleInit, OnModuleDestroy {
  constructor(private readonly index: IndexFollower) {}

  static register(): DynamicModule {
    return {
      module: SearchModule,
      controllers: [SearchController],
      providers: [
        {
          provide: PostgresProducts,
          inject: [ConsistentReader],
          useFactory: (reader: ConsistentReader | undefined) => new PostgresProducts(requireReads(reader)),
        },
        {
          provide: IndexFollower,
          inject: [ConsistentReader, Database, Metrics, Logger],
          useFactory: (
            reader: ConsistentReader | undefined,
            database: Database | undefined,
            metrics: Metrics,
            logger: Logger,
          ) =>
            new IndexFollower({
              reader: requireReads(reader),
              members: requireDatabase(database).members,
              metrics,
              logger,
            }),
        },
      ],
    };
  }

  /** The process answers requests only after the index is built. */
  onModuleInit(): Promise<void> {
    return this.index.start();
  }

  onModuleDestroy(): void {
    this.index.close();
  }
}

function requireReads(reader: ConsistentReader | undefined): ConsistentReader {
  if (reader === undefined)
    throw new Error('TRISTATE_DATABASE_URL is missing: the search index needs a database');
  return reader;
}

export const searchService: ServiceDefinition = {
  name: 'search',
  migrations: [],
  modules: () => [SearchModule.register()],
};
