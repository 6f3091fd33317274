import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import {
  HeartbeatsConfig,
  readHeartbeatsConfig,
  type HeartbeatsOptions,
} from '../config/heartbeats-config.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Secrets } from '../config/read-secrets.js';
import { TransportConfig } from '../config/transport-config.js';
import { GrpcStreams } from '../grpc/grpc-streams.js';
import { Logger } from '../logging/logger.js';
import { HeartbeatSender } from '../membership/heartbeat-sender.js';
import { MembershipView } from '../membership/members-view.js';
import { Admission } from '../overload/admission.js';
import { typedFactory } from '../process/typed-factory.js';
import { configurableModule } from './configurable-module.js';

/** Sends heartbeats once the application listens. In a shop without a control plane, it does nothing. */
@Module({
  providers: [
    typedFactory({
      provide: HeartbeatSender,
      inject: [HeartbeatsConfig, InstanceConfig, TransportConfig, Secrets, MembershipView, Admission, Logger],
      useFactory: async ({ intervalMs }, instance, transport, { serviceKey }, view, admission, logger) => {
        const Streams =
          transport.transport === 'rpc' ? (await import('../rpc/rpc-clients.js')).RpcStreams : GrpcStreams;
        const streams = new Streams(serviceKey, instance.name);
        return new HeartbeatSender({ intervalMs, instance, transport, streams, view, admission, logger });
      },
    }),
  ],
  exports: [HeartbeatSender],
})
export class HeartbeatsModule
  extends configurableModule<HeartbeatsOptions>(HeartbeatsConfig, readHeartbeatsConfig)
  implements OnApplicationShutdown
{
  constructor(
    private readonly sender: HeartbeatSender,
    { listen$ }: HttpAdapterHost,
  ) {
    super();
    listen$.subscribe(() => sender.start());
  }

  onApplicationShutdown(): void {
    this.sender.close();
  }
}
