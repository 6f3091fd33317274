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
import { CoordinatorClientModule } from 'tristate-shop/initiator';
import { hasPeer } from '#service-kit/config/transport-config.js';
import { ControlPlaneModule } from '#services/control-plane/control-plane.module.js';
import { OrderModule, orderMigrations } from './order.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'order', hasAtomicRoutes: true }),
    DatabaseModule.forRoot({ migrations: orderMigrations }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    ParticipantModule.forRoot(),
    CoordinatorClientModule.forRoot(),
    OrderModule,
    // In stages without a control-plane process, this process contains its module.
    ...(hasPeer('control-plane') ? [] : [ControlPlaneModule]),
  ],
})
export class AppModule {}
