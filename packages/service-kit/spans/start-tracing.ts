import type { InstanceConfig } from '../config/instance-config.js';
import type { Logger } from '../logging/logger.js';
import type { Metrics } from '../metrics/metrics.js';
import { traceStatements } from './statement-spans.js';
import { setTracer } from './tracer.js';

/** Loads and starts the OpenTelemetry SDK, if the process has a collector. */
export async function startTracing(config: InstanceConfig, metrics: Metrics, logger: Logger): Promise<void> {
  if (config.tracing === undefined) return;
  const { startSdkTracer } = await import('./sdk-tracer.js');
  setTracer(startSdkTracer(config.tracing, config, logger));
  traceStatements(metrics);
}
