import { basename, join } from 'node:path';

import type { PlannedCanaries } from '#contract/canaries.js';
import type { RemoteTransport } from '#contract/choices.js';
import { standardProductCount } from '#contract/inventory/products.js';

import { debuggerEnvironment, inspectorArguments, programArguments } from './debugging.js';
import { nodeEnvironment } from '../system/node-environment.js';
import { otelEnvironment } from './otel-environment.js';
import { ownSettings } from '../plan/own-settings.js';
import { splitCanaries } from '#protocols/balancing/target.js';
import type { PlannedCluster, PlannedService } from '../plan/plan.js';
import { memberAddresses, serviceDatabaseEnvironment } from '../postgres/database-environment.js';
import { answersOk } from '../system/readiness.js';
import { dataFolderOf, type StateFolder } from '../state/state-folder.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';
import type { ServiceName, Values } from '../plan/topology.js';
import { declarationsOf, fileOfProgram, projectOfProgram } from '../plan/values/declared-services.js';
import { hasSlowLeases } from '../plan/values/plan-machines.js';
import { redisPasswordPath } from './redis.js';

/** Settings for all services of a shop. */
export interface ServicesContext {
  readonly state: StateFolder;
  readonly values: Values;
  readonly services: readonly PlannedService[];
  readonly url: string;
  readonly clusters: readonly PlannedCluster[];
  readonly redisPort: number | undefined;
  /** Empty at stages without a store. */
  readonly storeUrls: string;
  /** Prefix, login and certificates for an external etcd. */
  readonly storeEnvironment?: Readonly<Record<string, string>>;
  /** Undefined without a console. */
  readonly consoleUrl: string | undefined;
}

/** Set to `low`, it saves most of the CPU time of tests that open many accounts. */
const passwordCost = process.env['TRISTATE_PASSWORD_COST'];

/** The environment for the launcher of a shop whose passwords protect nothing. */
export function withCheapPasswords(): NodeJS.ProcessEnv {
  return { ...process.env, TRISTATE_PASSWORD_COST: passwordCost ?? 'low' };
}

export const stateMarker = 'TRISTATE_STATE_ID';

/**
 * Services that take no orders. They do not receive the settings of orders, so that a change of these does
 * not restart them: without the database failover the lease of the primary expires.
 */
export const watchers: ReadonlySet<ServiceName> = new Set(['control-plane', 'database-failover']);

export function planService(service: PlannedService, context: ServicesContext): ProcessPlan {
  const { node } = context.values;
  const program = programOfInstance(service, context.values);
  return {
    name: service.name,
    kind: 'service',
    port: service.httpPort,
    grpcPort: context.values.transport === 'grpc' ? service.callPort : undefined,
    command: process.execPath,
    args: [
      `--max-old-space-size=${node.maxOldSpaceMb}`,
      `--max-semi-space-size=${node.maxSemiSpaceMb}`,
      // A start fits into this size. While the heap grows to it, V8 would collect all of it three times.
      '--initial-old-space-size=48',
      ...inspectorArguments(service, context.services),
      ...programArguments(fileOfProgram(program)),
    ],
    environment: serviceEnvironment(service, context),
    // A user's project finds its files, such as migrations, by relative paths.
    workingFolder: projectOfProgram(program) ?? context.state.path,
    // All processes stop together. After SIGTERM a service would first wait until it has left all views.
    stopSignal: 'SIGINT',
    inBackground: !watchers.has(service.service),
    // If the primary fails during the start, the service ends. Its next attempt finds the new primary.
    startAttempts: context.values.postgres.replicas > 0 ? 3 : 1,
    isReady: () => answersOk(service.httpPort, '/readyz'),
    isAlive: () => answersOk(service.httpPort, '/healthz'),
  };
}

/**
 * Returns the program that an instance runs. For a canary instance, `canary.program` takes precedence over the
 * service's `program`. If neither is set, it returns the service's name, which stands for the built-in program.
 */
function programOfInstance({ service, canaryPercent }: PlannedService, { services }: Values): string {
  const { program, canary } = services[service] ?? {};
  return (canaryPercent !== undefined && canary?.program) || program || service;
}

function serviceEnvironment(service: PlannedService, context: ServicesContext): Record<string, string> {
  const { state, values, services, url, consoleUrl } = context;
  const { otlpEndpoint } = values.monitoring;
  const otel = otelEnvironment();
  const isTraced = otlpEndpoint !== '' || Object.keys(otel).some((name) => name.endsWith('_ENDPOINT'));
  const sharesOneProcess = service.service === 'monolith';
  const knowsTopology = sharesOneProcess || service.service === controlPlane(values);
  const watches = watchers.has(service.service);
  return {
    PATH: process.env['PATH'] ?? '',
    HOME: process.env['HOME'] ?? '/',
    NODE_ENV: 'production',
    ...nodeEnvironment,
    ...otel,
    ...debuggerEnvironment(),
    ...ownSettings(values.services[service.service]),
    [stateMarker]: state.id,
    TRISTATE_SERVICE: service.service,
    TRISTATE_SERVICES: JSON.stringify(declarationsOf(values)),
    TRISTATE_NAME: service.name,
    TRISTATE_STAGE: String(values.stage.number),
    TRISTATE_HTTP_ADDRESS: `127.0.0.1:${service.httpPort}`,
    TRISTATE_SECRETS_DIR: join(state.secretsFolder, service.service),
    ...(watches && storeSettings(context)),
    ...(!watches && orderSettings(context)),
    ...(service.service !== 'database-failover' && balancingSettings(values)),
    ...(['monolith', 'inventory'].includes(service.service) &&
      values.catalogue.products > standardProductCount && {
        TRISTATE_CATALOGUE_PRODUCTS: String(values.catalogue.products),
      }),
    TRISTATE_HEARTBEAT_INTERVAL_MS: String(values.heartbeat.intervalMs),
    TRISTATE_HEARTBEAT_DETECTOR: values.heartbeat.detector,
    TRISTATE_HEARTBEAT_KEEP_SHARE: String(values.heartbeat.keepShare),
    TRISTATE_HEARTBEAT_SLOW_START_MS: String(values.heartbeat.slowStartMs),
    TRISTATE_LOG_LEVEL: values.log.level,
    ...(passwordCost !== undefined && { TRISTATE_PASSWORD_COST: passwordCost }),
    ...(service.callPort !== undefined && { TRISTATE_CALL_ADDRESS: `127.0.0.1:${service.callPort}` }),
    ...(!sharesOneProcess && { TRISTATE_PEERS: peers(splitCanaries(services).stable, values.transport) }),
    ...releaseSettings(service, context),
    ...(!sharesOneProcess && { TRISTATE_TRANSPORT: values.transport }),
    ...(knowsTopology && {
      TRISTATE_TOPOLOGY: topology(context, url),
      TRISTATE_ORDER_RETENTION: values.orders.retention ?? '7d',
    }),
    ...(service.service === 'control-plane' && {
      TRISTATE_INVARIANTS_INTERVAL_SECONDS: String(values.monitoring.invariants?.intervalSeconds ?? 15),
    }),
    ...((sharesOneProcess || isTraced) && consoleUrl !== undefined && { TRISTATE_CONSOLE_URL: consoleUrl }),
    ...(otlpEndpoint !== '' && { TRISTATE_OTLP_ENDPOINT: otlpEndpoint }),
    ...serviceDatabaseEnvironment(service, context),
    ...(service.service === 'coordinator' &&
      hasSlowLeases(values) && { TRISTATE_DATABASE_PATIENCE: String(values.postgres.patience) }),
    ...(service.service === 'database-failover' && databaseFailoverSettings(context)),
  };
}

/**
 * Returns the environment variables that tell an instance which version it runs, and whether it is a canary. If the
 * shop has no control plane, they also list the addresses of the canaries of the services that the instance calls.
 */
function releaseSettings(
  instance: PlannedService,
  { values, services }: ServicesContext,
): Record<string, string> {
  const { service, canaryPercent } = instance;
  const program = programOfInstance(instance, values);
  const callees = controlPlane(values) === 'control-plane' ? [] : (values.services[service]?.calls ?? []);
  const called = callees.flatMap((callee): [string, PlannedCanaries[string]][] => {
    const { canaries, percent } = splitCanaries(services.filter((one) => one.service === callee));
    const addresses = canaries.map(({ callPort, httpPort }) => `127.0.0.1:${callPort ?? httpPort}`);
    return addresses.length === 0 ? [] : [[callee, { addresses, percent }]];
  });
  return {
    ...(basename(program) !== service && { TRISTATE_RELEASE: program }),
    ...(canaryPercent !== undefined && { TRISTATE_CANARY_PERCENT: String(canaryPercent) }),
    ...(called.length > 0 && { TRISTATE_CANARIES: JSON.stringify(Object.fromEntries(called)) }),
  };
}

/** The password of the shop's own store is the admin token. */
function storeSettings({
  state,
  values,
  storeUrls,
  storeEnvironment,
}: ServicesContext): Record<string, string> {
  if (storeUrls === '') return {};
  const login = values.store.external === '' && { TRISTATE_STORE_PASSWORD_FILE: state.adminTokenPath };
  return { TRISTATE_STORE_URLS: storeUrls, ...login, ...storeEnvironment };
}

/** Settings for placing and reading orders. */
function orderSettings({ state, values, redisPort }: ServicesContext): Record<string, string> {
  return {
    TRISTATE_ORDER_PROTOCOL: values.orders.protocol,
    TRISTATE_ORDER_DEADLINE_MS: String(values.orders.deadlineMs),
    TRISTATE_ORDER_MAX_IN_FLIGHT: String(values.orders.maxInFlight),
    ...(values.orders.allowUnsafeProtocols === true && { TRISTATE_ORDER_ALLOW_UNSAFE_PROTOCOLS: 'on' }),
    ...(values.orders.batching === false && { TRISTATE_ORDER_BATCHING: 'off' }),
    TRISTATE_CONSISTENCY_DEFAULT: values.consistency.default,
    TRISTATE_CONSISTENCY_READ_YOUR_WRITES: values.consistency.readYourWrites,
    TRISTATE_CONSISTENCY_WINDOW_MS: String(values.consistency.windowMs),
    TRISTATE_CONSISTENCY_WAIT_MS: String(values.consistency.waitMs),
    TRISTATE_OVERLOAD: values.overload.enabled ? 'on' : 'off',
    TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT: String(values.overload.ordersInFlight),
    TRISTATE_OVERLOAD_READS_IN_FLIGHT: String(values.overload.readsInFlight),
    ...(redisPort !== undefined && {
      TRISTATE_REDIS_URL: `redis://127.0.0.1:${redisPort}`,
      TRISTATE_REDIS_PASSWORD_FILE: redisPasswordPath(state),
    }),
  };
}

function balancingSettings({ balancing }: Values): Record<string, string> {
  return {
    TRISTATE_BALANCING_FRONT_DOOR: balancing.frontDoor,
    TRISTATE_BALANCING_GRPC: balancing.grpc,
    TRISTATE_BALANCING_ADAPTIVE: balancing.adaptive ? 'on' : 'off',
    ...(balancing.eject && { TRISTATE_BALANCING_EJECT: 'on' }),
  };
}

function databaseFailoverSettings({ state, values, clusters }: ServicesContext): Record<string, string> {
  return {
    TRISTATE_CLUSTER_RECORD: state.clusterRecordPath,
    TRISTATE_EVOLVE_RECORD: join(dataFolderOf(state), 'evolve.json'),
    TRISTATE_REPLICATION_MEMBERS: memberAddresses(
      clusters.flatMap(({ members }) => members),
      ({ port, proxyPorts }) => proxyPorts?.replication ?? port,
    ),
    TRISTATE_DATABASE_FAILOVER: values.postgres.failover,
    TRISTATE_DATABASE_PATIENCE: String(values.postgres.patience),
  };
}

/** `inventory=127.0.0.1:5001,127.0.0.1:5002;account=…` */
function peers(services: readonly PlannedService[], transport: RemoteTransport): string {
  const addresses = new Map<string, string[]>();
  for (const { service, httpPort, callPort } of services) {
    const port = transport === 'rest' ? httpPort : callPort;
    if (port === undefined) continue;
    addresses.set(service, [...(addresses.get(service) ?? []), `127.0.0.1:${port}`]);
  }
  return [...addresses].map(([name, copies]) => `${name}=${copies.join(',')}`).join(';');
}

/** Service that serves /control if the services are separate. */
function controlPlane({ services }: Values): ServiceName {
  return services['control-plane'].replicas > 0 ? 'control-plane' : 'order';
}

function topology({ values, services }: ServicesContext, url: string): string {
  // If the shop has a control plane, omit the canaries, because the control plane discovers them by their heartbeats.
  const listed = controlPlane(values) === 'control-plane' ? splitCanaries(services).stable : services;
  return JSON.stringify({
    stage: values.stage.number,
    url,
    processes: listed.map(({ name, service, httpPort, callPort }) => ({
      name,
      service,
      httpAddress: `127.0.0.1:${httpPort}`,
      ...(callPort !== undefined && {
        [values.transport === 'rpc' ? 'rpcAddress' : 'grpcAddress']: `127.0.0.1:${callPort}`,
      }),
    })),
  });
}
