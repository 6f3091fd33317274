/** An added service that uses the features of Nest's manual. nest-features.test.ts runs it. */
import { Module, VersioningType } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  AdmissionModule,
  AuthModule,
  serve,
  ServiceAdapter,
  ServiceModule,
  startOptions,
} from 'tristate-shop/service';
import { ControllersModule } from './controllers.js';
import { EnhancersModule } from './enhancers.js';
import { ExceptionsModule } from './exceptions.js';
import { GlobalsModule, requireKey } from './globals.js';
import { ProvidersModule } from './providers.js';

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'cats' }),
    AuthModule.forRoot(),
    AdmissionModule.forRootAsync({ useFactory: () => Promise.resolve({ readsInFlight: 64 }) }),
    ...[GlobalsModule, ControllersModule, ProvidersModule, ExceptionsModule, EnhancersModule],
  ],
})
class AppModule {}

const app = await NestFactory.create(AppModule, new ServiceAdapter(), startOptions());
app.setGlobalPrefix('api/cats');
app.enableVersioning({ type: VersioningType.HEADER, header: 'X-Version' });
app.use(requireKey('x-app-key'));
await serve(app);
