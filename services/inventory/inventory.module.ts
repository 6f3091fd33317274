import { Global, Module, Optional, type OnModuleInit } from '@nestjs/common';
import { CacheService } from 'tristate-shop/cache';
import { Audit, Participant, participantMigrations } from 'tristate-shop/participant';
import { PriceSource } from '#contract/inventory/price-source.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Logger } from '#service-kit/logging/logger.js';
import { CustomerResultsModule } from '#service-kit/modules/customer-results.module.js';
import type { SchemaMigrations } from '#service-kit/process/schemas.js';
import { typedFactory } from '#service-kit/process/typed-factory.js';
import { serveInventory } from './api/inventory.grpc.js';
import { ProductAdminController } from './api/product-admin.controller.js';
import { inventoryPaths } from '#contract/inventory/openapi.js';
import { PricesController } from './api/prices.controller.js';
import { ProductsController } from './api/products.controller.js';
import { InventoryConfig, readInventoryConfig } from './config.js';
import { fillCatalogue } from './domain/fill-catalogue.js';
import type { Product } from './domain/products.js';
import { completeCatalogue } from './adapters/complete-catalogue.js';
import { InventoryAudit } from './adapters/inventory-audit.js';
import { PostgresProducts } from './adapters/products.js';
import { reserveStock } from './adapters/reserve-stock.js';
import { createSearchIndexes } from './adapters/search-indexes.js';

/** Products with their prices and stock. Global, since orders in the same process read its prices. */
@Global()
@Module({
  imports: [CustomerResultsModule],
  controllers: [ProductsController, ProductAdminController],
  providers: [
    typedFactory({
      provide: PostgresProducts,
      inject: [ContextDatabases],
      useFactory: ({ inventory }) => new PostgresProducts(inventory.reader, inventory.database),
    }),
    { provide: PriceSource, useExisting: PostgresProducts },
    { provide: InventoryConfig, useFactory: readInventoryConfig },
  ],
  exports: [PriceSource, PostgresProducts],
})
export class InventoryModule implements OnModuleInit {
  static readonly openApi = inventoryPaths;

  constructor(
    private readonly databases: ContextDatabases,
    private readonly config: InventoryConfig,
    private readonly logger: Logger,
    private readonly products: PostgresProducts,
    private readonly participant: Participant,
    private readonly audit: Audit,
    @Optional() private readonly cache?: CacheService<Product>,
    @Optional() private readonly serviceServer?: ServiceServer,
  ) {}

  async onModuleInit(): Promise<void> {
    this.participant.register(reserveStock((skus) => void this.cache?.invalidate(skus)));
    this.audit.register('inventory', new InventoryAudit(this.databases.inventory.database));
    if (this.serviceServer !== undefined) serveInventory(this.serviceServer, this.products);
    const fill = (): Promise<void> => fillCatalogue(this.products, this.cache, this.config.catalogueProducts);
    await completeCatalogue(fill, this.databases.inventory.database, this.logger);
    // Do not await the indexes. A prepared transaction may lock the table until this instance has started and resolved
    // that transaction, so waiting here could block the start.
    createSearchIndexes(this.databases.inventory.database, this.logger).catch((err: unknown) =>
      this.logger.warn({ err }, 'indexes are missing; the next start tries again'),
    );
  }
}

/** Serves the prices where the services call each other over REST. */
@Module({ controllers: [PricesController] })
export class RestPricesModule {}

export const inventoryMigrations: readonly SchemaMigrations[] = participantMigrations(
  'inventory',
  'services/inventory/adapters/migrations',
);

export { reserveStock };
