import { Module } from '@nestjs/common';
import {
  AdmissionModule,
  AuthModule,
  DatabaseModule,
  FaultsModule,
  HeartbeatsModule,
  ServiceModule,
  TransportModule,
} from 'tristate-shop/service';
import { ParticipantModule } from 'tristate-shop/participant';
import { usesRest } from '#service-kit/config/transport-config.js';
import { RestParticipantModule } from '#transactions/modules/rest-participant.module.js';
import { InventoryModule, inventoryMigrations, RestPricesModule } from './inventory.module.js';
import { hasRedis, productCacheModule } from './product-cache.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'inventory', hasAtomicRoutes: true }),
    DatabaseModule.forRoot({ migrations: inventoryMigrations }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    ParticipantModule.forRoot(),
    ...(hasRedis() ? [productCacheModule] : []),
    InventoryModule,
    ...(usesRest() ? [RestParticipantModule, RestPricesModule] : []),
  ],
})
export class AppModule {}
