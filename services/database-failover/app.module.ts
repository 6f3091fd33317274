import { Module } from '@nestjs/common';
import {
  AdmissionModule,
  AuthModule,
  HeartbeatsModule,
  ServiceModule,
  TransportModule,
} from 'tristate-shop/service';
import { DatabaseFailoverModule } from './database-failover.module.js';

/** It has no `DatabaseModule`, because it connects to each server, and not only to the primary. */
@Module({
  imports: [
    ServiceModule.forRoot({ name: 'database-failover', hasAtomicRoutes: true }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    DatabaseFailoverModule,
  ],
})
export class AppModule {}
