/** An added service that uses the features of Nest's manual. nest-features.test.ts runs it. */
import { VersioningType } from '@nestjs/common';
import { runProcess } from '#service-kit/process/run-process.js';
import { ControllersModule } from './controllers.js';
import { EnhancersModule } from './enhancers.js';
import { ExceptionsModule } from './exceptions.js';
import { GlobalsModule, requireKey } from './globals.js';
import { ProvidersModule } from './providers.js';

await runProcess({
  name: 'cats',
  migrations: [],
  modules: () => [GlobalsModule, ControllersModule, ProvidersModule, ExceptionsModule, EnhancersModule],
  configure: (app) => {
    app.setGlobalPrefix('api/cats');
    app.enableVersioning({ type: VersioningType.HEADER, header: 'X-Version' });
    app.use(requireKey('x-app-key'));
  },
});
