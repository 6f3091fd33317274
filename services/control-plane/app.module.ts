import { Module } from '@nestjs/common';
import { AdmissionModule, AuthModule, ServiceModule, TransportModule } from 'tristate-shop/service';
import { ControlPlaneModule } from './control-plane.module.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'control-plane', hasAtomicRoutes: true }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    ControlPlaneModule,
  ],
})
export class AppModule {}
