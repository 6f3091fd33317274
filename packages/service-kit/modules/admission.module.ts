import { Module, type OnModuleInit } from '@nestjs/common';
import { AdmissionConfig, readAdmissionConfig, type AdmissionOptions } from '../config/admission-config.js';
import { MembershipView } from '../membership/members-view.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission } from '../overload/admission.js';
import { optional, typedFactory } from '../process/typed-factory.js';
import { Settings } from '../settings/settings.js';
import { configurableModule } from './configurable-module.js';

/** Load shedding: queues the requests by their `@Priority`, and rejects a request whose response would be late. */
@Module({
  providers: [
    typedFactory({
      provide: Admission,
      inject: [AdmissionConfig, Settings, Metrics, optional(MembershipView)],
      useFactory: (config, settings, metrics, view) =>
        new Admission({
          config,
          orderDeadlineMs: config.orderDeadlineMs,
          settings,
          metrics,
          areOrdersOverloaded: () => view?.isOverloaded(config.yieldsTo) === true,
        }),
    }),
  ],
  exports: [Admission],
})
export class AdmissionModule
  extends configurableModule<AdmissionOptions>(AdmissionConfig, readAdmissionConfig)
  implements OnModuleInit
{
  constructor(private readonly admission: Admission) {
    super();
  }

  onModuleInit(): void {
    this.admission.start();
  }
}
