import { Module } from '@nestjs/common';
import { ServiceClients } from '../calls/service-clients.js';
import { Secrets } from '../config/read-secrets.js';
import { Metrics } from '../metrics/metrics.js';
import { typedFactory } from '../process/typed-factory.js';
import { RestClients } from '../rest/rest-client.js';
import { CallsModule } from './calls.module.js';

/** Calls other services over REST, and balances the calls over the same instances as `CallsModule`. */
@Module({
  imports: [CallsModule],
  providers: [
    typedFactory({
      provide: RestClients,
      inject: [Secrets, Metrics, ServiceClients],
      useFactory: ({ serviceKey }, metrics, { callees, self }) =>
        new RestClients(serviceKey, metrics, callees, self),
    }),
  ],
  exports: [RestClients],
})
export class RestClientsModule {}
