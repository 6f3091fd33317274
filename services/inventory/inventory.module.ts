import { Global, Module, Optional, type DynamicModule, type OnModuleInit } from '@nestjs/common';
import { Audit } from '#transactions/audit/audit.js';
import { BooksController } from '#transactions/audit/books.controller.js';
import { CacheModule, CacheService, type RedisConfig } from 'tristate-shop/cache';
import { Problem } from '#contract/errors/problem.js';
import { PriceSource } from '#contract/inventory/price-source.js';
import { ProcessConfig } from '#service-kit/config/process-config.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { BranchesController } from '#transactions/participant/branches.controller.js';
import { Participant } from '#transactions/participant/participant.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { participation } from '#transactions/participation.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { Settings } from '#service-kit/settings/settings.js';
import { serveInventory } from './api/inventory.grpc.js';
import { ProductAdminController } from './api/product-admin.controller.js';
import { inventoryPaths } from '#contract/inventory/openapi.js';
import { PricesController } from './api/prices.controller.js';
import { ProductsController } from './api/products.controller.js';
import { fillCatalogue } from './domain/fill-catalogue.js';
import type { Product } from './domain/products.js';
import { completeCatalogue } from './adapters/complete-catalogue.js';
import { InventoryAudit } from './adapters/inventory-audit.js';
import { productCacheOptions } from './adapters/product-cache.js';
import { ProductSource } from './adapters/product-source.js';
import { PostgresProducts } from './adapters/products.js';
import { reserveStock } from './adapters/reserve-stock.js';
import { createSearchIndexes } from './adapters/search-indexes.js';

/** Products with their prices and stock. Global, since orders in the same process read its prices. */
@Global()
@Module({
  controllers: [ProductsController, ProductAdminController],
  providers: [
    typedFactory({
      provide: PostgresProducts,
      inject: [ContextDatabases],
      useFactory: ({ inventory }) => new PostgresProducts(inventory.reader, inventory.database),
    }),
    { provide: PriceSource, useExisting: PostgresProducts },
  ],
  exports: [PriceSource],
})
export class InventoryModule implements OnModuleInit {
  static readonly openApi = inventoryPaths;

  constructor(
    private readonly databases: ContextDatabases,
    private readonly config: ProcessConfig,
    private readonly logger: Logger,
    private readonly products: PostgresProducts,
    private readonly participant: Participant,
    private readonly audit: Audit,
    @Optional() private readonly cache?: CacheService<Product>,
    @Optional() private readonly serviceServer?: ServiceServer,
  ) {}

  static register({ transport, redis, database }: ProcessConfig): DynamicModule {
    return {
      module: InventoryModule,
      controllers: transport === 'rest' ? [PricesController, BranchesController, BooksController] : [],
      imports: redis === undefined ? [] : [productCacheModule(redis, database?.maxReplicaLagMs ?? 0)],
    };
  }

  async onModuleInit(): Promise<void> {
    this.participant.register(reserveStock((skus) => void this.cache?.invalidate(skus)));
    this.audit.register('inventory', new InventoryAudit(this.databases.inventory.database));
    if (this.serviceServer !== undefined) serveInventory(this.serviceServer, this.products);
    // Nest starts a global module before the modules that it imports.
    await this.cache?.check();
    const fill = (): Promise<void> =>
      fillCatalogue(this.products, this.cache, this.config.catalogueProducts ?? 0);
    await completeCatalogue(fill, this.databases.inventory.database, this.logger);
    // Do not await the indexes. A prepared transaction may lock the table until this instance has started and resolved
    // that transaction, so waiting here could block the start.
    createSearchIndexes(this.databases.inventory.database, this.logger).catch((err: unknown) =>
      this.logger.warn({ err }, 'indexes are missing; the next start tries again'),
    );
  }
}

function productCacheModule(redis: RedisConfig, maxReplicaLagMs: number): DynamicModule {
  return CacheModule.forRootAsync({
    inject: [ContextDatabases, Metrics, Settings, Logger],
    useFactory: ({ inventory }: ContextDatabases, metrics: Metrics, settings: Settings, logger: Logger) => ({
      ...productCacheOptions(maxReplicaLagMs),
      redis,
      source: new ProductSource(inventory.reader, inventory.database),
      metrics,
      logger,
      protections: () => settings.cache,
      overloaded: () => new Problem('overloaded'),
    }),
  });
}

export const inventoryService: ServiceDefinition = {
  name: 'inventory',
  migrations: participantMigrations('inventory', 'services/inventory/adapters/migrations'),
  extension: participation,
  modules: (config) => [InventoryModule.register(config)],
};

export { reserveStock };
