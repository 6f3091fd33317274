import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { KnownCallees } from '../balancing/known-callees.js';
import { ServiceClients } from '../calls/service-clients.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Secrets } from '../config/read-secrets.js';
import { TransportConfig } from '../config/transport-config.js';
import { GrpcClients } from '../grpc/grpc-client.js';
import { MembershipView } from '../membership/members-view.js';
import { ViewCallees } from '../membership/view-callees.js';
import { Metrics } from '../metrics/metrics.js';
import { typedFactory } from '../process/typed-factory.js';

/** Calls other services, with balancing and retries. A module that makes such calls imports it. It needs `TransportModule`. */
@Module({
  providers: [
    typedFactory({
      provide: ServiceClients,
      inject: [TransportConfig, MembershipView, Secrets, Metrics, InstanceConfig],
      useFactory: async (
        { transport, peers, strategy, canaries },
        view,
        { serviceKey },
        metrics,
        { name },
      ) => {
        const isRpc = transport === 'rpc';
        const known = new KnownCallees(peers, strategy, canaries);
        const callees = new ViewCallees(view, known, isRpc ? 'rpcAddress' : 'grpcAddress');
        const Clients = isRpc ? (await import('../rpc/rpc-clients.js')).RpcClients : GrpcClients;
        return new Clients(serviceKey, metrics, callees, name);
      },
    }),
  ],
  exports: [ServiceClients],
})
export class CallsModule implements OnApplicationShutdown {
  constructor(private readonly clients: ServiceClients) {}

  onApplicationShutdown(): void {
    this.clients.close();
  }
}
