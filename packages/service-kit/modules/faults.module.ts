import { Inject, Module, Optional, type OnModuleInit } from '@nestjs/common';
import { ServiceServer } from '../calls/service-server.js';
import { FAILPOINTS } from '../config/tokens.js';
import { ActiveFaults } from '../faults/active-faults.js';
import { ControlEndpoint, serveControl } from '../faults/control-endpoint.js';
import { Logger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import { Settings } from '../settings/settings.js';
import { EventRecorder } from '../trace/event-recorder.js';
import { Trace } from '../trace/trace.js';
import { configurableModule } from './configurable-module.js';

/**
 * Serves the control plane's stream, which injects faults, changes settings, and collects the events for `--explain`.
 * It has no options: each fault comes from an operator, and ends with the stream.
 */
@Module({
  providers: [
    {
      provide: FAILPOINTS,
      inject: [Trace, Metrics, Logger],
      useFactory: (trace: Trace, metrics: Metrics, logger: Logger) =>
        new ActiveFaults({ trace, metrics, logger }),
    },
  ],
  exports: [FAILPOINTS],
})
export class FaultsModule
  extends configurableModule<object>(Symbol('FaultsConfig'), () => ({}))
  implements OnModuleInit
{
  private readonly endpoint: ControlEndpoint;

  constructor(
    @Inject(FAILPOINTS) faults: ActiveFaults,
    recorder: EventRecorder,
    settings: Settings,
    logger: Logger,
    @Optional() private readonly server?: ServiceServer,
  ) {
    super();
    this.endpoint = new ControlEndpoint(faults, recorder, settings, logger);
  }

  onModuleInit(): void {
    if (this.server !== undefined) serveControl(this.server, this.endpoint);
  }
}
