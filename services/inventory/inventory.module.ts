import {
  Inject,
  Module,
  type DynamicModule,
  type OnApplicationShutdown,
  type OnModuleDestroy,
  type OnModuleInit,
} from '@nestjs/common';
import { Audit } from '#transactions/audit/audit.js';
import { BooksController } from '#transactions/audit/books.controller.js';
import { Cache } from '#cache/cache.js';
import { CacheStore } from '#cache/cache-store.js';
import { LOCAL_PRICES } from '#contract/inventory/price-source.js';
import type { ProcessConfig } from '#service-kit/config/process-config.js';
import { ContextDatabases, requireDatabases } from '#database/contexts/context-databases.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { BranchesController } from '#transactions/participant/branches.controller.js';
import { Participant } from '#transactions/participant/participant.js';
import type { ServiceDefinition } from '#service-kit/process/run-process.js';
import { participantMigrations } from '#transactions/participant-migrations.js';
import { participation } from '#transactions/participation.js';
import { LOGGER, PROCESS_CONFIG, SERVICE_SERVER } from '#service-kit/config/tokens.js';
import { Settings } from '#service-kit/settings/settings.js';
import { serveInventory } from './api/inventory.grpc.js';
import { ProductAdminController } from './api/product-admin.controller.js';
import { inventoryPaths } from '#contract/inventory/openapi.js';
import { PricesController } from './api/prices.controller.js';
import { ProductsController } from './api/products.controller.js';
import type { Product } from './domain/products.js';
import { InventoryAudit } from './adapters/audit.js';
import { newProductCache } from './adapters/product-cache.js';
import { ProductSource } from './adapters/product-source.js';
import { PostgresProducts } from './adapters/products.js';
import { reserveStock } from './adapters/reserve-stock.js';

/** Products with their prices and stock. */
@Module({})
export class InventoryModule implements OnModuleInit, OnModuleDestroy, OnApplicationShutdown {
  static readonly openApi = inventoryPaths;

  constructor(
    @Inject(ContextDatabases) private readonly databases: ContextDatabases | undefined,
    @Inject(PostgresProducts) private readonly products: PostgresProducts,
    @Inject(Cache) private readonly cache: Cache<Product> | undefined,
    @Inject(CacheStore) private readonly cacheStore: CacheStore | undefined,
    @Inject(Participant) private readonly participant: Participant,
    @Inject(Audit) private readonly audit: Audit,
    @Inject(SERVICE_SERVER) private readonly serviceServer: ServiceServer | undefined,
  ) {}

  static register({ transport }: Pick<ProcessConfig, 'transport'>): DynamicModule {
    return {
      module: InventoryModule,
      global: true,
      exports: [LOCAL_PRICES],
      controllers: [
        ProductsController,
        ProductAdminController,
        ...(transport === 'rest' ? [PricesController, BranchesController, BooksController] : []),
      ],
      providers: [
        { provide: LOCAL_PRICES, useExisting: PostgresProducts },
        {
          provide: PostgresProducts,
          inject: [ContextDatabases],
          useFactory: (databases: ContextDatabases | undefined) => {
            const { database, reader } = requireDatabases(databases).inventory;
            return new PostgresProducts(reader, database);
          },
        },
        {
          provide: CacheStore,
          inject: [PROCESS_CONFIG, Metrics, LOGGER],
          useFactory: ({ redis }: ProcessConfig, metrics: Metrics, logger: Logger) =>
            redis === undefined ? undefined : new CacheStore(redis, metrics, logger),
        },
        {
          provide: Cache,
          inject: [ContextDatabases, CacheStore, Metrics, Settings, LOGGER, PROCESS_CONFIG],
          useFactory: (
            databases: ContextDatabases | undefined,
            store: CacheStore | undefined,
            metrics: Metrics,
            settings: Settings,
            logger: Logger,
            config: ProcessConfig,
          ) => {
            if (store === undefined) return undefined;
            const { database, reader } = requireDatabases(databases).inventory;
            return newProductCache(
              { store, metrics, logger, protections: () => settings.cache },
              new ProductSource(reader, database),
              config.database?.maxReplicaLagMs ?? 0,
            );
          },
        },
      ],
    };
  }

  async onModuleInit(): Promise<void> {
    this.participant.register(reserveStock((skus) => void this.cache?.invalidate(skus)));
    const books = new InventoryAudit(requireDatabases(this.databases).inventory.database);
    this.audit.register('inventory', books);
    if (this.serviceServer !== undefined) serveInventory(this.serviceServer, this.products);
    await this.cacheStore?.requireSupported();
  }

  onModuleDestroy(): void {
    this.cache?.close();
  }

  /** The last requests read through the cache, and have ended now. */
  onApplicationShutdown(): void {
    this.cacheStore?.close();
  }
}

export const inventoryService: ServiceDefinition = {
  name: 'inventory',
  migrations: participantMigrations('inventory', 'services/inventory/adapters/migrations'),
  extension: participation,
  modules: (config) => [InventoryModule.register(config)],
};
