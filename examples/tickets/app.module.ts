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
import { InitiatorModule, initiatorMigrations } from 'tristate-shop/initiator';
import { ParticipantModule } from 'tristate-shop/participant';
import { bookSeat } from './book-seat.js';
import { TicketsController } from './tickets.controller.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'tickets' }),
    DatabaseModule.forRoot({ migrations: initiatorMigrations('tickets', 'examples/tickets/migrations') }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    ParticipantModule.forRoot({ handlers: [bookSeat] }),
    InitiatorModule.forRoot({ schema: 'tickets' }),
  ],
  controllers: [TicketsController],
})
export class AppModule {}
