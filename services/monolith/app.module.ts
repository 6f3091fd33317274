import { Module } from '@nestjs/common';
import {
  AdmissionModule,
  AuthModule,
  DatabaseModule,
  HeartbeatsModule,
  ServiceModule,
  TransportModule,
} from 'tristate-shop/service';
import { ParticipantModule } from 'tristate-shop/participant';
import { CoordinatorClientModule } from 'tristate-shop/initiator';
import { StartPageModule } from '#service-kit/http/start-page.module.js';
import { AccountModule } from '#services/account/account.module.js';
import { ControlPlaneModule } from '#services/control-plane/control-plane.module.js';
import { InventoryModule } from '#services/inventory/inventory.module.js';
import { hasRedis, productCacheModule } from '#services/inventory/product-cache.module.js';
import { OrderModule } from '#services/order/order.module.js';
import { monolithMigrations } from './monolith.module.js';

/** The whole shop in one process. It contains the same modules, without a network between them. */
@Module({
  imports: [
    ServiceModule.forRoot({
      name: 'monolith',
      contains: ['account', 'inventory', 'order'],
      hasAtomicRoutes: true,
    }),
    DatabaseModule.forRoot({ migrations: monolithMigrations }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot({ transport: 'in-process' }),
    HeartbeatsModule.forRoot(),
    ParticipantModule.forRoot(),
    CoordinatorClientModule.forRoot(),
    ...(hasRedis() ? [productCacheModule] : []),
    StartPageModule,
    AccountModule,
    InventoryModule,
    OrderModule,
    ControlPlaneModule,
  ],
})
export class AppModule {}
