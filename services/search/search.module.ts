import { Module, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ConsistentReader, Database, Metrics } from 'tristate-shop/service';
import { Logger } from '#service-kit/logging/logger.js';
import { CustomerResultsModule } from '#service-kit/modules/customer-results.module.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { SearchController } from './api/search.controller.js';
import { IndexFollower } from './adapters/index-follower.js';
import { PostgresProducts } from './adapters/stored-products.js';

/** The product search, with its own index in memory. */
@Module({
  imports: [CustomerResultsModule],
  controllers: [SearchController],
  providers: [
    typedFactory({
      provide: PostgresProducts,
      inject: [ConsistentReader],
      useFactory: (reader) => new PostgresProducts(reader),
    }),
    typedFactory({
      provide: IndexFollower,
      inject: [ConsistentReader, Database, Metrics, Logger],
      useFactory: (reader, { members }, metrics, logger) =>
        new IndexFollower({ reader, members, metrics, logger }),
    }),
  ],
})
export class SearchModule implements OnModuleInit, OnModuleDestroy {
  constructor(private readonly index: IndexFollower) {}

  /** The process answers requests only after the index is built. */
  onModuleInit(): Promise<void> {
    return this.index.start();
  }

  onModuleDestroy(): void {
    this.index.close();
  }
}
