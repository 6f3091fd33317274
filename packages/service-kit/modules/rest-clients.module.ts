import { Module } from '@nestjs/common';
import { ServiceClients } from '../calls/service-clients.js';
import { Secrets } from '../config/read-secrets.js';
import { Metrics } from '../metrics/metrics.js';
import { typedFactory } from '../process/typed-factory.js';
import { RestClients } from '../rest/rest-client.js';

/** Calls other services over REST, and balances the calls over the same instances as `TransportModule`. */
@Module({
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
