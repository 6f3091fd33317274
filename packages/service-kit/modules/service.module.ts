import { Module, type NestModule } from '@nestjs/common';
import { APP_PIPE, ApplicationConfig, HttpAdapterHost } from '@nestjs/core';
import { batching } from '../config/batching.js';
import { InstanceConfig, readInstanceConfig, type ServiceOptions } from '../config/instance-config.js';
import { readBatching, readConfiguredSettings } from '../config/settings-config.js';
import { Health } from '../health/health.js';
import { requireDeclaredRoutes } from '../http/declared-routes.js';
import { Gate } from '../http/gate.js';
import { answerWithProblems, ProblemFilter } from '../http/problem-filter.js';
import { ProcessRoutes } from '../http/process-routes.js';
import { RequestLife } from '../http/request-life.js';
import { ServiceAdapter } from '../http/service-adapter.js';
import { validationPipe } from '../http/validation.js';
import { withoutPromise } from '../http/write-guard.js';
import { createLogger, Logger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import { ProcessLife } from '../process/process-life.js';
import { typedFactory } from '../process/typed-factory.js';
import { Settings } from '../settings/settings.js';
import { startTracing } from '../spans/start-tracing.js';
import { tracer } from '../spans/tracer.js';
import { EventRecorder } from '../trace/event-recorder.js';
import { Trace } from '../trace/trace.js';
import { configurableModule } from './configurable-module.js';
import { RequiredModules } from './required-modules.js';

/**
 * Makes an application a service of the shop: logs, metrics, traces, problem details, and routes such as /healthz. It
 * needs `AuthModule` and `AdmissionModule`, and an application on `ServiceAdapter`.
 */
@Module({
  providers: [
    Health,
    ProcessLife,
    ProcessRoutes,
    RequestLife,
    RequiredModules,
    { provide: APP_PIPE, useFactory: validationPipe },
    { provide: EventRecorder, useFactory: () => new EventRecorder() },
    { provide: Settings, useFactory: () => new Settings(readConfiguredSettings()) },
    typedFactory({ provide: Logger, inject: [InstanceConfig], useFactory: (config) => createLogger(config) }),
    typedFactory({ provide: Metrics, inject: [InstanceConfig, Logger], useFactory: openMetrics }),
    typedFactory({ provide: Trace, inject: [InstanceConfig, EventRecorder], useFactory: openTrace }),
    typedFactory({
      provide: Gate,
      inject: [Metrics],
      useFactory: ({ traffic }) => new Gate(() => traffic.inFlight),
    }),
    typedFactory({
      provide: ProblemFilter,
      inject: [InstanceConfig, Logger, Metrics],
      useFactory: ({ hasAtomicRoutes }, logger, { problems }) =>
        new ProblemFilter(
          logger,
          (code) => problems.inc({ code }),
          hasAtomicRoutes ? undefined : withoutPromise,
        ),
    }),
  ],
  exports: [Logger, Metrics, Health, Trace, EventRecorder, Settings],
})
export class ServiceModule
  extends configurableModule<ServiceOptions>(InstanceConfig, readInstanceConfig)
  implements NestModule
{
  constructor(
    { httpAdapter }: HttpAdapterHost,
    config: InstanceConfig,
    requestLife: RequestLife,
    processRoutes: ProcessRoutes,
    private readonly problems: ProblemFilter,
    private readonly application: ApplicationConfig,
  ) {
    super();
    if (!(httpAdapter instanceof ServiceAdapter))
      throw new Error(
        'ServiceModule needs its own HTTP server: pass `new ServiceAdapter()` to NestFactory.create',
      );
    batching.isEnabled = readBatching();
    const fastify = httpAdapter.answerErrorsWith(problems);
    requireDeclaredRoutes(fastify, config);
    requestLife.install(fastify);
    processRoutes.install(fastify);
  }

  /** Nest calls this after `main.ts` has added its filters. The last global filter precedes all others. */
  configure(): void {
    this.application.addGlobalFilter(answerWithProblems(this.problems));
  }
}

/** The spans of SQL statements come from their metric, so tracing starts before any module gets the metrics. */
async function openMetrics(config: InstanceConfig, logger: Logger): Promise<Metrics> {
  const metrics = new Metrics({ service: config.service, process: config.name });
  await startTracing(config, metrics, logger);
  return metrics;
}

/** Records events for diagrams, and spans if there is a collector. */
function openTrace({ name }: InstanceConfig, recorder: EventRecorder): Trace {
  return new Trace(name, (event, correlationId) => {
    recorder.record(event, correlationId);
    tracer?.transactions.noteEvent(event, correlationId);
  });
}
