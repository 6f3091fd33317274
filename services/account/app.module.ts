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
import { usesRest } from '#service-kit/config/transport-config.js';
import { RestParticipantModule } from '#transactions/modules/rest-participant.module.js';
import { AccountModule, accountMigrations } from './account.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'account', hasAtomicRoutes: true }),
    DatabaseModule.forRoot({ migrations: accountMigrations }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    ParticipantModule.forRoot(),
    CoordinatorClientModule.forRoot(),
    AccountModule,
    ...(usesRest() ? [RestParticipantModule] : []),
  ],
})
export class AppModule {}
