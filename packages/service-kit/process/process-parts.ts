import type { Abstract, DynamicModule, Provider } from '@nestjs/common';
import { Callers } from '../auth/callers.js';
import { Tokens } from '../auth/tokens.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { SessionTokens } from '#database/consistency/session-token.js';
import { Sessions } from '#database/consistency/sessions.js';
import { ProcessConfig } from '../config/process-config.js';
import { ContextDatabases, openContextDatabases } from '#database/contexts/context-databases.js';
import { ActiveFaults } from '../faults/active-faults.js';
import { ControlEndpoint } from '../faults/control-endpoint.js';
import type { Failpoints } from '../faults/failpoints.js';
import { KnownCallees } from '../balancing/known-callees.js';
import { ViewCallees } from '../membership/view-callees.js';
import { GrpcClients } from '../grpc/grpc-client.js';
import { GrpcServer } from '../grpc/grpc-server.js';
import { RpcClients } from '../rpc/rpc-clients.js';
import { RpcServiceServer } from '../rpc/rpc-service-server.js';
import { ServiceClients } from '../calls/service-clients.js';
import { ServiceServer } from '../calls/service-server.js';
import { Health } from '../health/health.js';
import { Gate } from '../http/gate.js';
import { OperationsController } from '../http/operations.controller.js';
import { currentReading } from '../logging/correlation.js';
import { createLogger, Logger } from '../logging/logger.js';
import { HeartbeatSender } from '../membership/heartbeat-sender.js';
import { MembershipView } from '../membership/members-view.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission } from '../overload/admission.js';
import { Database } from '#database/postgres/database.js';
import { RestClients } from '../rest/rest-client.js';
import { Settings } from '../settings/settings.js';
import { tracer } from '../spans/tracer.js';
import { EventRecorder } from '../trace/event-recorder.js';
import { EventsController } from '../events/events.controller.js';
import { Trace } from '../trace/trace.js';
import { observeStore } from '../traffic/observe-store.js';
import { FAILPOINTS } from '../config/tokens.js';

/** The parts that every process has, before the code of its service. */
export interface ProcessParts {
  readonly config: ProcessConfig;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly health: Health;
  readonly failpoints: Failpoints;
  readonly trace: Trace;
  readonly recorder: EventRecorder;
  /** Settings that an operator can change at run time. */
  readonly settings: Settings;
  /** Receives faults from the control plane, and sends events of transactions. */
  readonly control: ControlEndpoint;
  /** Decides which requests the process accepts. */
  readonly admission: Admission;
  readonly gate: Gate;
  /** Permissions of the services that call this process. */
  readonly callers: Callers;
  /** Calls the other services, over gRPC or the RPC. */
  readonly serviceClients: ServiceClients;
  readonly restClients: RestClients;
  /** Latest view of all members. */
  readonly membershipView: MembershipView;
  /** Absent in stages without a control plane, and in the control plane itself. */
  readonly heartbeats: HeartbeatSender | undefined;
  /** Undefined if no service calls this process over gRPC or the RPC. */
  readonly serviceServer: ServiceServer | undefined;
  /** The databases by context; undefined in a process without data. */
  readonly databases: ContextDatabases | undefined;
  /** The only database of a service, or the first one of the monolith. */
  readonly database: Database | undefined;
  /** Turns request headers into requirements for reads, and results into response headers. */
  readonly sessions: Sessions;
  readonly reader: ConsistentReader | undefined;
  readonly userTokens: Tokens;
}

export function createProcessParts(config: ProcessConfig): ProcessParts {
  const logger = createLogger(config);
  const metrics = newMetrics(config);
  const health = new Health();
  const { serviceKey, tokenKey, tokenPublicKey, sessionKey } = config.secrets;
  const callers = new Callers(config.secrets.callers, config.services);
  const settings = new Settings(config);
  const { trace, recorder } = openTrace(config.name);
  const failpoints = new ActiveFaults({ trace, metrics, logger });
  // The database failover connects to each server, not only to the primary.
  const isDatabaseFailover = config.databaseFailover !== undefined;
  const databases = isDatabaseFailover
    ? undefined
    : openContextDatabases(config, config.consistency, { metrics, logger, currentReading });
  const { database, reader } = databases?.first ?? {};
  if (databases !== undefined) health.register('postgres', () => databases.ping());
  const userTokens = new Tokens(tokenKey, tokenPublicKey);
  const sessions = new Sessions(
    databases?.clusters ?? [],
    { ...config.consistency, stage: config.stage, hasKey: sessionKey !== undefined },
    new SessionTokens(sessionKey ?? serviceKey),
    (bearer) => userTokens.accountOf(bearer),
  );
  const membershipView = new MembershipView(config.heartbeat.keepShare);
  const admission = new Admission({
    config: config.overload,
    orderDeadlineMs: config.order.deadlineMs,
    settings,
    metrics,
    areOrdersOverloaded: () => membershipView.isOverloaded('order'),
  });
  const known = new KnownCallees(config.peers, config.balancing.grpc, config.canaries);
  const isRpc = config.transport === 'rpc';
  const callees = new ViewCallees(membershipView, known, isRpc ? 'rpcAddress' : 'grpcAddress');
  const Clients = isRpc ? RpcClients : GrpcClients;
  const serviceClients = new Clients(serviceKey, metrics, callees, config.name);
  return {
    config,
    logger,
    metrics,
    health,
    failpoints,
    trace,
    recorder,
    settings,
    control: new ControlEndpoint(failpoints, recorder, settings, logger),
    admission,
    gate: new Gate(() => metrics.traffic.inFlight),
    databases,
    database,
    callers,
    serviceClients,
    restClients: new RestClients(serviceKey, metrics, callees, config.name),
    membershipView,
    heartbeats: newHeartbeats({ config, clients: serviceClients, view: membershipView, admission, logger }),
    serviceServer: newServer(config, { callers, metrics, logger, sessions }),
    sessions,
    userTokens,
    reader,
  };
}

function newMetrics({ service, name, store }: ProcessConfig): Metrics {
  const metrics = new Metrics({ service, process: name });
  if (store !== undefined) observeStore(store.urls, metrics.traffic, store);
  return metrics;
}

/** Events for diagrams, and spans if there is a collector. */
function openTrace(name: string): Pick<ProcessParts, 'trace' | 'recorder'> {
  const recorder = new EventRecorder();
  const trace = new Trace(name, (event, correlationId) => {
    recorder.record(event, correlationId);
    tracer?.transactions.noteEvent(event, correlationId);
  });
  return { trace, recorder };
}

type ServerParts = Pick<ProcessParts, 'callers' | 'metrics' | 'logger' | 'sessions'>;

function newServer({ name, grpc, rpc }: ProcessConfig, parts: ServerParts): ServiceServer | undefined {
  if (rpc !== undefined) return new RpcServiceServer({ name, ...parts });
  const { callers, metrics, logger, sessions } = parts;
  return grpc === undefined ? undefined : new GrpcServer(name, callers, metrics, logger, sessions);
}

interface HeartbeatParts {
  readonly config: ProcessConfig;
  readonly clients: ServiceClients;
  readonly view: MembershipView;
  readonly admission: Admission;
  readonly logger: Logger;
}

function newHeartbeats({ admission, ...parts }: HeartbeatParts): HeartbeatSender | undefined {
  const { peers, service } = parts.config;
  const [controlPlane] = peers.get('control-plane') ?? [];
  if (controlPlane === undefined || service === 'control-plane') return undefined;
  const inFlight = (): number => admission.inFlight;
  const isOverloaded = (): boolean => admission.isOverloaded;
  const takeMaxDelayMs = (): number => admission.takeMaxDelayMs();
  return new HeartbeatSender({ ...parts, controlPlane, inFlight, isOverloaded, takeMaxDelayMs });
}

class ProcessPartsModule {}

function provideValue<Value>(provide: Abstract<Value>, useValue: NoInfer<Value> | undefined): Provider {
  return { provide, useValue };
}

/** Provides the parts for injection, by their classes, in every module of the process. */
export function processPartsModule(parts: ProcessParts, more: readonly Provider[] = []): DynamicModule {
  const providers = [
    provideValue(ProcessConfig, parts.config),
    provideValue(Logger, parts.logger),
    provideValue(Metrics, parts.metrics),
    provideValue(Health, parts.health),
    { provide: FAILPOINTS, useValue: parts.failpoints },
    provideValue(Trace, parts.trace),
    provideValue(EventRecorder, parts.recorder),
    provideValue(Settings, parts.settings),
    provideValue(Admission, parts.admission),
    provideValue(Gate, parts.gate),
    provideValue(Callers, parts.callers),
    provideValue(ServiceClients, parts.serviceClients),
    provideValue(RestClients, parts.restClients),
    provideValue(MembershipView, parts.membershipView),
    provideValue(Tokens, parts.userTokens),
    provideValue(ConsistentReader, parts.reader),
    provideValue(ServiceServer, parts.serviceServer),
    provideValue(ContextDatabases, parts.databases),
    provideValue(Database, parts.database),
    ...more,
  ];
  return {
    module: ProcessPartsModule,
    global: true,
    // With a control plane its streams have the events.
    controllers: [
      OperationsController,
      ...(parts.config.peers.has('control-plane') ? [] : [EventsController]),
    ],
    providers,
    exports: providers,
  };
}
