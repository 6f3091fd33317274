import { Inject, Injectable, Optional } from '@nestjs/common';
import { isControlled } from '#contract/faults/fault.js';
import { isApplication } from '#contract/service-names.js';
import { InstanceConfig } from '../config/instance-config.js';
import { ConfigurationError } from '../config/read-variables.js';
import { FAILPOINTS, IS_PARTICIPANT } from '../config/tokens.js';
import { hasPeer } from '../config/transport-config.js';
import { HeartbeatSender } from '../membership/heartbeat-sender.js';

/** Stops the start of a service without a module that the rest of the shop would wait for. */
@Injectable()
export class RequiredModules {
  constructor(
    { service, services }: InstanceConfig,
    @Optional() heartbeats?: HeartbeatSender,
    @Optional() @Inject(FAILPOINTS) failpoints?: unknown,
    @Optional() @Inject(IS_PARTICIPANT) isParticipant?: unknown,
  ) {
    const isWatched = hasPeer('control-plane');
    const missing = [
      isWatched && isApplication(service) && heartbeats === undefined && 'HeartbeatsModule',
      isWatched && isControlled(service) && failpoints === undefined && 'FaultsModule',
      services[service]?.participant === true && isParticipant === undefined && 'ParticipantModule',
    ].filter((name) => name !== false);
    if (missing.length > 0)
      throw new ConfigurationError(
        `The root module of ${service} must import ${missing.map((name) => `${name}.forRoot()`).join(' and ')}`,
      );
  }
}
