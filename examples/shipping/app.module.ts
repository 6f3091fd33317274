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
import { defineHandler, ParticipantModule, participantMigrations } from 'tristate-shop/participant';
import { bookShipment } from './adapters/book-shipment.js';
import { oneShipmentForEachBranch, Shipments } from './adapters/shipments.js';
import { ShipmentsController } from './api/shipments.controller.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'shipping' }),
    DatabaseModule.forRoot({
      migrations: participantMigrations('shipping', 'examples/shipping/adapters/migrations'),
    }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    ParticipantModule.forRoot({
      handlers: [defineHandler(bookShipment)],
      invariants: [oneShipmentForEachBranch],
    }),
  ],
  controllers: [ShipmentsController],
  providers: [Shipments],
})
export class AppModule {}
