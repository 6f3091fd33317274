import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { Sessions } from '#database/consistency/sessions.js';
import { Callers } from '../auth/callers.js';
import { KnownCallees } from '../balancing/known-callees.js';
import { ServiceClients } from '../calls/service-clients.js';
import { ServiceServer } from '../calls/service-server.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Secrets } from '../config/read-secrets.js';
import { readTransportConfig, TransportConfig, type TransportOptions } from '../config/transport-config.js';
import { GrpcClients } from '../grpc/grpc-client.js';
import { GrpcServer } from '../grpc/grpc-server.js';
import { Logger } from '../logging/logger.js';
import { MembershipView } from '../membership/members-view.js';
import { ViewCallees } from '../membership/view-callees.js';
import { Metrics } from '../metrics/metrics.js';
import { typedFactory } from '../process/typed-factory.js';
import { configurableModule } from './configurable-module.js';

/**
 * Calls other services, and serves their calls, over gRPC. It loads the RPC of this project only where that is the
 * transport. `ServiceServer` is undefined if no service calls this process.
 */
@Module({
  providers: [
    typedFactory({
      provide: MembershipView,
      inject: [TransportConfig],
      useFactory: ({ keepShare }) => new MembershipView(keepShare),
    }),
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
    typedFactory({
      provide: ServiceServer,
      inject: [TransportConfig, InstanceConfig, Callers, Metrics, Logger, Sessions],
      useFactory: async ({ transport, callAddress }, { name }, callers, metrics, logger, sessions) => {
        if (callAddress === undefined) return undefined;
        if (transport !== 'rpc') return new GrpcServer(name, callers, metrics, logger, sessions);
        const { RpcServiceServer } = await import('../rpc/rpc-service-server.js');
        return new RpcServiceServer({ name, callers, metrics, logger, sessions });
      },
    }),
  ],
  exports: [MembershipView, ServiceClients, ServiceServer],
})
export class TransportModule
  extends configurableModule<TransportOptions>(TransportConfig, readTransportConfig)
  implements OnApplicationShutdown
{
  constructor(private readonly clients: ServiceClients) {
    super();
  }

  onApplicationShutdown(): void {
    this.clients.close();
  }
}
