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
import { coordinatorMigrations, CoordinatorModule } from './coordinator.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'coordinator', hasAtomicRoutes: true }),
    DatabaseModule.forRoot({ migrations: coordinatorMigrations }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    CoordinatorModule,
  ],
})
export class AppModule {}
