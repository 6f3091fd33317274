import { setTimeout as delay } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import 'reflect-metadata';
import type { DynamicModule, Provider, Type } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { batching } from '../config/batching.js';
import { readProcessConfig, type ProcessConfig } from '../config/process-config.js';
import { isBuiltIn, type ServiceName } from '#contract/service-names.js';
import { limitConnectTime } from '../connections/limit-connect-time.js';
import { shareLookUps } from '../connections/share-look-ups.js';
import { serveControl } from '../faults/control-endpoint.js';
import { isControlled } from '#contract/faults/fault.js';
import { createHttpApp } from '../http/http-app.js';
import type { Logger } from '../logging/logger.js';
import { followReplacements } from '../membership/stop-turn.js';
import { untilReachable } from '#database/postgres/wait-for-start.js';
import { createProcessParts, processPartsModule, type ProcessParts } from './process-parts.js';
import { Schemas, schemasByDatabase, type SchemaMigrations } from './schemas.js';
import { startTracing } from '../spans/start-tracing.js';
import { tracer } from '../spans/tracer.js';

/** nginx can open all its connections to an instance at once. Beyond this number, they would time out. */
const maxUnacceptedConnections = 4_096;

/** The service-specific parts of a process. */
export interface ServiceDefinition {
  readonly name: ServiceName;
  readonly migrations: readonly SchemaMigrations[];
  /** Called when the schemas are up to date. */
  readonly extension?: (parts: ProcessParts) => Promise<Extension>;
  modules(config: ProcessConfig): (Type | DynamicModule)[];
  /** For what the `main.ts` of a Nest project does before `listen`, such as `app.useGlobalPipes(…)`. May be async. */
  readonly configure?: (app: NestFastifyApplication) => unknown;
}

/** What a library adds to a process, such as the participant of transactions. */
export interface Extension {
  /** Available in every module. */
  readonly providers: readonly Provider[];
  /** Called after the modules are initialized, and before the process listens. */
  start(): Promise<void>;
  /** Called before the servers close. */
  stop(): Promise<void>;
}

interface Running {
  readonly app: NestFastifyApplication;
  readonly extension: Extension | undefined;
}

const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/** Time for the requests in flight after a signal to stop. */
const shutdownMs = 8_000;

/**
 * Runs a service in this process, and stops it on SIGTERM or SIGINT. If the start fails, the process ends.
 */
export async function runProcess(service: ServiceDefinition): Promise<void> {
  limitConnectTime();
  shareLookUps();
  let config: ProcessConfig;
  try {
    config = readProcessConfig(service.name);
  } catch (error) {
    // The logger needs the configuration.
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
    return;
  }
  batching.isEnabled = config.order.batching ?? true;
  // Most code of a start runs once, and is not worth optimizing.
  setFlagsFromString('--no-opt');
  const parts = createProcessParts(config);
  const removeSignalHandlers = endOnSignal(parts.logger);
  try {
    await startTracing(config, parts.metrics, parts.logger);
    const running = await start(service, parts);
    removeSignalHandlers();
    setFlagsFromString('--opt');
    stopOnSignal(running, parts);
    parts.logger.info({ http: config.http, grpc: config.grpc, rpc: config.rpc }, 'ready');
  } catch (error) {
    parts.logger.fatal({ err: error }, 'the process could not start');
    process.exit(1);
  }
}

async function start(service: ServiceDefinition, parts: ProcessParts): Promise<Running> {
  const { config, logger, databases, serviceServer, health } = parts;
  if (databases !== undefined) {
    const all = [...schemasByDatabase(service.migrations, databases)].map(
      ([one, migrations]) => new Schemas(one, migrations, logger),
    );
    for (const schemas of all) await untilReachable(() => schemas.bringUpToDate(), logger);
    health.register('tables', async () => {
      await Promise.all(all.map((schemas) => schemas.check()));
    });
  }
  if (config.services[service.name]?.participant === true && service.extension === undefined)
    throw new Error(
      `services.${service.name}.participant is true: pass \`extension: participation\` to runProcess`,
    );
  const extension = await service.extension?.(parts);
  const app = await createApp(service, parts, processPartsModule(parts, extension?.providers));
  parts.admission.start();
  await app.init();
  await extension?.start();
  const callAddress = config.rpc ?? config.grpc;
  if (serviceServer !== undefined && callAddress !== undefined) {
    if (isControlled(service.name)) serveControl(serviceServer, parts.control);
    await serviceServer.listen(callAddress);
  }
  await app.listen({ port: config.http.port, host: config.http.host, backlog: maxUnacceptedConnections });
  parts.heartbeats?.start();
  return { app, extension };
}

function createApp(
  service: ServiceDefinition,
  parts: ProcessParts,
  partsModule: DynamicModule,
): Promise<NestFastifyApplication> {
  const { name, configure } = service;
  const rootWith = (first: DynamicModule): DynamicModule => ({
    module: class ProcessModule {},
    imports: [first, ...service.modules(parts.config)],
  });
  if (isBuiltIn(name) && configure === undefined) return createHttpApp(rootWith(partsModule), parts);
  const root = rootWith({ ...partsModule, controllers: [] });
  return createHttpApp(root, parts, { processRoutes: partsModule, configure });
}

/**
 * Ends the process at once, since it has no requests yet. The first process of a container ignores the signal
 * without a handler.
 *
 * @returns the function that removes the handler
 */
function endOnSignal(logger: Logger): () => void {
  const end = (signal: string): void => {
    logger.info({ signal }, 'ended before it was ready');
    process.exit(0);
  };
  for (const signal of stopSignals) process.on(signal, end);
  return () => {
    for (const signal of stopSignals) process.off(signal, end);
  };
}

function stopOnSignal(running: Running, parts: ProcessParts): void {
  const { config, membershipView, heartbeats, logger } = parts;
  const waitForTurn = followReplacements(config, membershipView, () => heartbeats?.isHeard ?? true);
  let stopping = false;
  for (const signal of stopSignals) {
    process.on(signal, () => {
      if (stopping) return;
      stopping = true;
      if (signal !== 'SIGTERM' || !config.maxTurnWaitMs) return void stop(running, parts, signal);
      logger.info('serving until no other process is being replaced');
      void waitForTurn().then(() => stop(running, parts, signal));
    });
  }
}

/**
 * Time that a process continues to serve after it has announced its end. The control plane publishes this at
 * once, nginx follows within half a second, and requests on their way still arrive.
 */
const lameDuckMs = 1_500;

/**
 * Stops in this order: readiness fails, the other processes stop sending requests, the requests in flight
 * finish, and the connections close. With SIGINT the whole shop stops, so there is no wait for the others.
 */
async function stop({ app, extension }: Running, parts: ProcessParts, signal: string): Promise<void> {
  const { logger } = parts;
  logger.info({ signal }, 'stopping');
  parts.health.drain();
  await leaveTraffic(parts, signal === 'SIGTERM' ? lameDuckMs : 0);
  let part = '';
  const late = setTimeout(() => {
    logger.warn({ part, open: process.getActiveResourcesInfo() }, 'not everything ended in time');
    process.exit(0);
  }, shutdownMs);
  const end = (name: string, work: Promise<void> | undefined): Promise<void> => {
    part = name;
    return settle(logger, work);
  };
  await end('extension', extension?.stop());
  await end('calls', parts.serviceServer?.close());
  await end('HTTP', app.close());
  await end('database', parts.databases?.close());
  await end('spans', tracer?.close());
  parts.heartbeats?.close();
  clearTimeout(late);
  logger.info('stopped');
  process.exit(0);
}

/**
 * Continues to serve until the other processes have stopped sending requests, if the control plane can tell
 * them.
 */
async function leaveTraffic(
  { heartbeats, membershipView, config }: ProcessParts,
  waitMs: number,
): Promise<void> {
  if (heartbeats?.isHeard !== true) return;
  const own = membershipView.current()?.members.find(({ name }) => name === config.name);
  heartbeats.leave();
  // A drained process gets no requests, and need not wait.
  if (own?.draining !== true) await delay(waitMs);
}

async function settle(logger: Logger, work: Promise<void> | undefined): Promise<void> {
  try {
    await work;
  } catch (error) {
    logger.warn({ err: error }, 'a part did not stop cleanly');
  }
}
