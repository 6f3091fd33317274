import { Module } from '@nestjs/common';
import { Sessions } from '#database/consistency/sessions.js';
import { Callers } from '../auth/callers.js';
import { ServiceServer } from '../calls/service-server.js';
import { InstanceConfig } from '../config/instance-config.js';
import { readTransportConfig, TransportConfig, type TransportOptions } from '../config/transport-config.js';
import { GrpcServer } from '../grpc/grpc-server.js';
import { Logger } from '../logging/logger.js';
import { MembershipView } from '../membership/members-view.js';
import { Metrics } from '../metrics/metrics.js';
import { typedFactory } from '../process/typed-factory.js';
import { configurableModule } from './configurable-module.js';

/**
 * Serves the calls of other services over gRPC, and configures `CallsModule`. It loads the RPC of this project only
 * where that is the transport. `ServiceServer` is undefined if no service calls this process.
 */
@Module({
  providers: [
    typedFactory({
      provide: MembershipView,
      inject: [TransportConfig],
      useFactory: ({ keepShare }) => new MembershipView(keepShare),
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
  exports: [MembershipView, ServiceServer],
})
export class TransportModule extends configurableModule<TransportOptions>(
  TransportConfig,
  readTransportConfig,
) {}
