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
import { SearchModule } from './search.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'search', hasAtomicRoutes: true }),
    DatabaseModule.forRoot(),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
    SearchModule,
  ],
})
export class AppModule {}
