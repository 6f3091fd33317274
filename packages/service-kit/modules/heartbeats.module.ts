import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { ServiceClients } from '../calls/service-clients.js';
import {
  HeartbeatsConfig,
  readHeartbeatsConfig,
  type HeartbeatsOptions,
} from '../config/heartbeats-config.js';
import { InstanceConfig } from '../config/instance-config.js';
import { TransportConfig } from '../config/transport-config.js';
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
      inject: [
        HeartbeatsConfig,
        InstanceConfig,
        TransportConfig,
        ServiceClients,
        MembershipView,
        Admission,
        Logger,
      ],
      useFactory: ({ intervalMs }, instance, transport, clients, view, admission, logger) =>
        new HeartbeatSender({ intervalMs, instance, transport, clients, view, admission, logger }),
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
