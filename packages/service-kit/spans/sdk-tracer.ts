import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { diag, DiagLogLevel, isValidTraceId } from '@opentelemetry/api';
import {
  diagLogLevelFromString,
  getNumberFromEnv,
  getStringFromEnv,
  setGlobalErrorHandler,
} from '@opentelemetry/core';
import { OTLPTraceExporter as GrpcExporter } from '@opentelemetry/exporter-trace-otlp-grpc';
import { OTLPTraceExporter as JsonExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { OTLPTraceExporter as ProtobufExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import {
  defaultResource,
  detectResources,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
} from '@opentelemetry/resources';
import { BatchSpanProcessor, RandomIdGenerator, TracerProvider } from '@opentelemetry/sdk-trace';
import type { InstanceConfig } from '../config/instance-config.js';
import type { TracingConfig } from '../config/tracing-config.js';
import type { Logger } from '../logging/logger.js';
import { samplerOf } from './sampler.js';
import { SdkSpan } from './sdk-span.js';
import type { Tracer } from './tracer.js';
import { TransactionSpans } from './transaction-spans.js';

const exporters = { 'http/protobuf': ProtobufExporter, 'http/json': JsonExporter, grpc: GrpcExporter };

const maxQueuedSpans = 4_096;
const maxBatchSpans = 512;
const sendEveryMs = 1_000;
const exportTimeoutMs = 30_000;
/** Time for the last spans of a process that stops. A silent collector must not hold up a rollout. */
const maxCloseMs = 2_000;

/** Starts the OpenTelemetry SDK. Import this module on demand: it loads all of the SDK. */
export function startSdkTracer(
  { url, protocol }: TracingConfig,
  { service, name, version, consoleUrl }: Pick<InstanceConfig, 'service' | 'name' | 'version' | 'consoleUrl'>,
  logger: Logger,
): Tracer {
  logDiagnostics(logger);
  const identity = resourceFromAttributes({
    'service.namespace': 'tristate',
    'service.name': service,
    'service.instance.id': name,
    'service.version': version,
  });
  // The SDK asks for a trace id while it starts a span without a parent, and passes no argument.
  let startingFor = '';
  const randomIds = new RandomIdGenerator();
  const provider = new TracerProvider({
    resource: defaultResource()
      .merge(identity)
      .merge(detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] })),
    sampler: samplerOf(
      getStringFromEnv('OTEL_TRACES_SAMPLER'),
      getNumberFromEnv('OTEL_TRACES_SAMPLER_ARG'),
      (message) => diag.warn(message),
    ),
    idGenerator: {
      generateTraceId: () => traceIdOf(startingFor),
      generateSpanId: () => randomIds.generateSpanId(),
    },
    spanProcessors: [
      new BatchSpanProcessor({
        exporter: new exporters[protocol]({ url }),
        maxExportBatchSize: getNumberFromEnv('OTEL_BSP_MAX_EXPORT_BATCH_SIZE') ?? maxBatchSpans,
        exportTimeoutMillis: getNumberFromEnv('OTEL_BSP_EXPORT_TIMEOUT') ?? exportTimeoutMs,
        maxQueueSize: getNumberFromEnv('OTEL_BSP_MAX_QUEUE_SIZE') ?? maxQueuedSpans,
        scheduledDelayMillis: getNumberFromEnv('OTEL_BSP_SCHEDULE_DELAY') ?? sendEveryMs,
      }),
    ],
  });
  const tracer = provider.getTracer('tristate', version);
  const start: Tracer['start'] = (description, correlationId, from) => {
    startingFor = correlationId;
    return new SdkSpan({ tracer, correlationId }, description, from);
  };
  const transactions = new TransactionSpans((description, id) => start(description, id, {}), consoleUrl);
  const close = (): Promise<void> => {
    transactions.close();
    return Promise.race([provider.shutdown(), delay(maxCloseMs, undefined, { ref: false })]);
  };
  return { start, transactions, close };
}

/**
 * Id of a trace that begins in the shop: the correlation id if that is a UUID or a trace id, and otherwise its hash.
 * So X-Correlation-Id names the trace, and a coordinator that takes over finds the trace in its log.
 */
export function traceIdOf(correlationId: string): string {
  const plain = correlationId.toLowerCase().replaceAll('-', '');
  return isValidTraceId(plain)
    ? plain
    : createHash('sha256').update(correlationId).digest('hex').slice(0, 32);
}

function logDiagnostics(logger: Logger): void {
  const warn = (message: string): void => logger.warn(`OpenTelemetry: ${message}`);
  const info = (message: string): void => logger.info(`OpenTelemetry: ${message}`);
  const logLevel = diagLogLevelFromString(getStringFromEnv('OTEL_LOG_LEVEL')) ?? DiagLogLevel.WARN;
  diag.setLogger(
    { error: warn, warn, info, debug: info, verbose: info },
    { logLevel, suppressOverrideMessage: true },
  );
  setGlobalErrorHandler((error) => logger.warn({ err: error }, 'spans were not delivered'));
  if (getStringFromEnv('OTEL_PROPAGATORS')?.includes('tracecontext') === false)
    warn('OTEL_PROPAGATORS is ignored: the shop always uses tracecontext');
}
