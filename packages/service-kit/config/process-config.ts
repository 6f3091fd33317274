import { z } from 'zod';
import {
  clientStrategies,
  frontDoorStrategies,
  type ClientStrategy,
  type FrontDoorStrategy,
} from '#protocols/balancing/strategy.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import {
  consistencyLevels,
  failoverModes,
  readYourWritesStrategies,
  remoteTransports,
  synchronousModes,
  type RemoteTransport,
} from '#contract/choices.js';
import type { PlannedCanaries } from '#contract/canaries.js';
import { topologySchema, type Topology } from '#contract/control/schemas.js';
import { cacheProtectionNames, type CacheProtection } from '#contract/control/settings.js';
import type { Declarations } from '#contract/declarations.js';
import type { ServiceName } from '#contract/service-names.js';
import type { Address, ConsistencyConfig, ContextConfigs, DatabaseConfig } from '#database/config.js';
import type { DatabaseFailoverConfig } from './database-failover-config.js';
import { clusterName, contextsSchema, databaseUrl, readDatabases, serversSchema } from './database-config.js';
import type { StoreAccess } from '../store/store-client.js';
import {
  address,
  canaries,
  consoleUrl,
  declarations,
  externalAddress,
  json,
  members,
  onOff,
} from './environment-values.js';
import { readStoreAccess, storeVariables } from './store-config.js';
import { readSecrets, type Secrets } from './read-secrets.js';
import { readTracingConfig, type TracingConfig } from './tracing-config.js';
import { findUnknownVariables } from './unknown-variables.js';
import { readVersion, withRelease } from './version.js';
import { retention } from './retention-value.js';
import {
  readTransactionsConfig,
  transactionsVariables,
  type TransactionsConfig,
} from './transactions-config.js';

/**
 * The configuration of one service process. No other code of the services reads the environment. It is parsed
 * once, typed and frozen. A process with an invalid key does not start.
 */
export abstract class ProcessConfig {
  abstract readonly service: ServiceName;
  /** All services of the shop, as the values declare them. */
  abstract readonly services: Declarations;
  /** Name of this process, for example `order-1`. Responses contain it in X-Served-By. */
  abstract readonly name: string;
  /** 1 to 10. */
  abstract readonly stage: number;
  abstract readonly http: Address;
  /** How the services call each other. */
  abstract readonly transport: Transport;
  /** Absent if no service calls this process over gRPC. */
  abstract readonly grpc: Address | undefined;
  /** Absent if no service calls this process over the RPC. */
  abstract readonly rpc: Address | undefined;
  /** Host name for other processes, if this one listens on all addresses of its machine. */
  abstract readonly advertisedHost: string;
  /** The only database of this process, or the first one by context. */
  abstract readonly database: DatabaseConfig | undefined;
  /** Undefined if `database` contains all data of this process. */
  abstract readonly contexts: ContextConfigs | undefined;
  abstract readonly consistency: ConsistencyConfig;
  abstract readonly overload: OverloadConfig;
  abstract readonly balancing: BalancingConfig;
  /** Only for the database failover. */
  abstract readonly databaseFailover: DatabaseFailoverConfig | undefined;
  /** Absent in the stages before the cache. */
  abstract readonly redis: RedisConfig | undefined;
  /** Replicated store; undefined at the stages without one. */
  abstract readonly store: StoreAccess | undefined;
  abstract readonly heartbeat: HeartbeatConfig;
  /** Version of the shop, plus the name of any custom program or image: `0.4.0+wrong` for a program named `wrong`. */
  abstract readonly version: string;
  /** Set only in a canary: the percentage (0 to 100) of the service's requests that all its canaries get together. */
  abstract readonly canaryPercent?: number | undefined;
  /** The canaries of the services that this process calls, at the stages without a control plane. */
  abstract readonly canaries?: PlannedCanaries;
  /** Addresses of the other services' processes, for the transport. */
  abstract readonly peers: ReadonlyMap<ServiceName, readonly string[]>;
  abstract readonly order: { readonly deadlineMs: number; readonly batching?: boolean };
  abstract readonly transactions: TransactionsConfig;
  /** Time for which the working records of an ended transaction are kept. Absent or Infinity: for ever. */
  abstract readonly retentionMs?: number;
  /** The control plane's minimum pause between two periodic checks of the invariants. Absent or 0: no periodic check. */
  abstract readonly invariantsIntervalMs?: number;
  /** At startup, the inventory service fills the catalogue up to this many products. Absent: it adds no products. */
  abstract readonly catalogueProducts?: number;
  abstract readonly topology: Topology | undefined;
  /** Address of the console for browsers, to which `/` leads. */
  abstract readonly consoleUrl: string | undefined;
  /** OpenTelemetry collector that receives the spans of this process. Without it, there are no spans. */
  abstract readonly tracing: TracingConfig | undefined;
  abstract readonly secrets: Secrets;
  abstract readonly passwordCost: PasswordCost;
  abstract readonly logLevel: string;
  /** Factor from 1 to 3 for the lease of a coordinator. */
  abstract readonly patience: number;
  /** Factor from 1 to 10 for the wait of a standby coordinator on a saturated node. */
  abstract readonly nodePatience?: number;
  /** The longest time that this process serves after SIGTERM while other processes are replaced. 0: no wait. */
  abstract readonly maxTurnWaitMs?: number;
}

export const passwordCosts = ['full', 'low'] as const;
/** CPU time for the hash of a password. */
export type PasswordCost = (typeof passwordCosts)[number];

/** `in-process`: all services share one process. */
export type Transport = 'in-process' | RemoteTransport;
/** Balancing strategy until the control plane sets another. */
export interface BalancingConfig {
  readonly frontDoor: FrontDoorStrategy;
  readonly grpc: ClientStrategy;
  /** Whether weights follow the load that the instances report. */
  readonly adaptive: boolean;
  /** Whether an instance that fails requests leaves the traffic for some time. */
  readonly eject: boolean;
}

/** Limits of the requests in flight in one process. Further requests wait, as long as their response would be in time. */
export interface OverloadConfig {
  readonly enabled: boolean;
  readonly ordersInFlight: number;
  readonly readsInFlight: number;
}

/** Heartbeats of the processes, and the failure detector of the control plane. */
export interface HeartbeatConfig {
  readonly intervalMs: number;
  readonly detector: DetectorName;
  /** From 0 to 1: if fewer members of a service are alive, dead ones get requests too. */
  readonly keepShare: number;
  /** Time after its start in which a member gets a smaller share of requests. */
  readonly slowStartMs: number;
}

export interface RedisConfig {
  readonly disabledProtections?: readonly CacheProtection[] | undefined;
  /** With Sentinels, its host is the name under which they know the primary. */
  readonly url: string;
  /** HOST:PORT of each Sentinel. */
  readonly sentinels?: readonly string[] | undefined;
  /** Read for each connection, so that a new password needs no restart. */
  readonly passwordFile?: string | undefined;
  /** Certificate of the authority that has signed that of the server; a public one by default. */
  readonly caFile?: string | undefined;
}

export type { DatabaseFailoverConfig };

const peers = z.string().transform((text, context) => {
  const map = new Map<ServiceName, string[]>();
  for (const part of text.split(';').filter((part) => part !== '')) {
    const [service = '', addresses = ''] = part.split('=', 2);
    if (service === '' || addresses === '') {
      context.addIssue({ code: 'custom', message: `"${part}" is not SERVICE=HOST:PORT,HOST:PORT` });
      return z.NEVER;
    }
    map.set(service, addresses.split(','));
  }
  return map;
});

const environmentSchema = z.object({
  TRISTATE_SERVICE: z.string(),
  TRISTATE_SERVICES: declarations,
  TRISTATE_NAME: z.string().regex(/^[a-z0-9.-]{1,63}$/),
  TRISTATE_STAGE: z.coerce.number().int().min(1).max(10),
  TRISTATE_HTTP_ADDRESS: address,
  TRISTATE_TRANSPORT: z.enum(remoteTransports).default('grpc'),
  TRISTATE_CALL_ADDRESS: address.optional(),
  TRISTATE_ADVERTISED_HOST: z
    .string()
    .regex(/^[^:\s]+$/, 'must be a host without a port')
    .optional(),
  TRISTATE_DATABASE_URL: databaseUrl.optional(),
  TRISTATE_DATABASE_PASSWORD_FILE: z.string().optional(),
  TRISTATE_DATABASE_CONTEXTS: contextsSchema.optional(),
  TRISTATE_DATABASE_CLUSTER: clusterName.optional(),
  TRISTATE_DATABASE_SERVERS: serversSchema.optional(),
  TRISTATE_DATABASE_POOL_SIZE: z.coerce.number().int().min(2).max(100).default(8),
  TRISTATE_DATABASE_MEMBERS: members.default([]),
  TRISTATE_DATABASE_READ_ADDRESS: externalAddress.optional(),
  TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: z.coerce.number().int().min(100).max(600_000).default(10_000),
  TRISTATE_DATABASE_SYNCHRONOUS: z.enum(synchronousModes).optional(),
  TRISTATE_DATABASE_FAILOVER: z.enum(failoverModes).default('hot'),
  TRISTATE_DATABASE_LEASE: z.enum(['monotonic', 'wall-clock']).default('monotonic'),
  TRISTATE_DATABASE_PATIENCE: z.coerce.number().min(1).max(3).default(1),
  TRISTATE_MAX_TURN_WAIT_SECONDS: z.coerce.number().int().min(0).max(3_600).default(0),
  TRISTATE_NODE_PATIENCE: z.coerce.number().min(1).max(10).default(1),
  TRISTATE_REPLICATION_MEMBERS: members.default([]),
  TRISTATE_CLUSTER_RECORD: z.string().min(1).optional(),
  TRISTATE_EVOLVE_RECORD: z.string().min(1).optional(),
  TRISTATE_CONSISTENCY_DEFAULT: z.enum(consistencyLevels).default('read-your-writes'),
  TRISTATE_CONSISTENCY_READ_YOUR_WRITES: z.enum(readYourWritesStrategies).default('token'),
  TRISTATE_CONSISTENCY_WINDOW_MS: z.coerce.number().int().min(1).max(60_000).default(2_000),
  TRISTATE_CONSISTENCY_WAIT_MS: z.coerce.number().int().min(0).max(5_000).default(100),
  TRISTATE_OVERLOAD: onOff.default(true),
  TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT: z.coerce.number().int().min(1).max(100_000).default(72),
  TRISTATE_OVERLOAD_READS_IN_FLIGHT: z.coerce.number().int().min(1).max(100_000).default(96),
  TRISTATE_BALANCING_FRONT_DOOR: z.enum(frontDoorStrategies).default('round-robin'),
  TRISTATE_BALANCING_GRPC: z.enum(clientStrategies).default('round-robin'),
  TRISTATE_BALANCING_ADAPTIVE: onOff.default(false),
  TRISTATE_BALANCING_EJECT: onOff.default(false),
  TRISTATE_HEARTBEAT_INTERVAL_MS: z.coerce.number().int().min(20).max(10_000).default(200),
  TRISTATE_HEARTBEAT_DETECTOR: z.enum(detectorNames).default('phi-accrual'),
  TRISTATE_HEARTBEAT_KEEP_SHARE: z.coerce.number().min(0).max(1).default(0.5),
  TRISTATE_HEARTBEAT_SLOW_START_MS: z.coerce.number().int().min(0).max(600_000).default(3_000),
  ...storeVariables.shape,
  TRISTATE_REDIS_URL: z
    .url({
      protocol: /^rediss?$/,
      error:
        'must be the redis:// or rediss:// URL of one server, or of the master name that TRISTATE_REDIS_SENTINELS know',
    })
    .optional(),
  TRISTATE_REDIS_SENTINELS: z
    .string()
    .transform((text) => text.split(/[\s,]+/).filter((part) => part !== ''))
    .pipe(z.array(z.string().regex(/^([\w.-]+|\[[\da-f:.]+\]):\d{1,5}$/i, 'must be HOST:PORT,HOST:PORT')))
    .optional(),
  TRISTATE_CACHE_PROTECTIONS_OFF: z
    .string()
    .transform((text) => text.split(','))
    .pipe(z.array(z.enum(cacheProtectionNames)))
    .optional(),
  TRISTATE_REDIS_PASSWORD_FILE: z.string().min(1).optional(),
  TRISTATE_REDIS_CA_FILE: z.string().min(1).optional(),
  TRISTATE_SECRETS_DIR: z.string().min(1),
  TRISTATE_PEERS: peers.default(new Map()),
  TRISTATE_CANARIES: canaries,
  TRISTATE_CANARY_PERCENT: z.coerce.number().int().min(0).max(100).optional(),
  TRISTATE_RELEASE: z.string().default(''),
  ...transactionsVariables.shape,
  TRISTATE_ORDER_DEADLINE_MS: z.coerce.number().int().min(50).max(60_000).default(2000),
  TRISTATE_ORDER_BATCHING: onOff.default(true),
  TRISTATE_ORDER_RETENTION: retention.prefault('7d'),
  TRISTATE_INVARIANTS_INTERVAL_SECONDS: z.coerce.number().int().min(0).max(3_600).default(15),
  TRISTATE_CATALOGUE_PRODUCTS: z.coerce.number().int().min(194).max(50_000).default(194),
  TRISTATE_TOPOLOGY: json.pipe(topologySchema).optional(),
  TRISTATE_CONSOLE_URL: consoleUrl,
  TRISTATE_PASSWORD_COST: z.enum(passwordCosts).default('full'),
  TRISTATE_LOG_LEVEL: z.enum(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']).default('info'),
});

export const processVariables = Object.keys(environmentSchema.shape);

/** Also rejects the names of services that are not declared. */
function schemaFor({ TRISTATE_SERVICES }: Record<string, string | undefined>): typeof environmentSchema {
  const declared = declarations.safeParse(TRISTATE_SERVICES).data;
  const requireDeclared = (names: readonly string[], context: z.RefinementCtx): void => {
    for (const name of names.filter((one) => declared !== undefined && !Object.hasOwn(declared, one)))
      context.addIssue(
        `${name} is not declared: add it to \`services\` in the values, which set TRISTATE_SERVICES`,
      );
  };
  return environmentSchema.extend({
    TRISTATE_SERVICE: z.string().superRefine((name, context) => requireDeclared([name], context)),
    TRISTATE_PEERS: peers
      .superRefine((map, context) => requireDeclared([...map.keys()], context))
      .default(new Map()),
  });
}

/**
 * Reads and checks the configuration of a process of `service`.
 *
 * @throws Error that lists all invalid keys and missing secrets
 */
export function readProcessConfig(
  service: ServiceName,
  environment: Record<string, string | undefined> = process.env,
): ProcessConfig {
  const given = { TRISTATE_SERVICE: service, ...environment };
  const parsed = schemaFor(given).safeParse(given);
  const bad = [
    ...findUnknownVariables(given, processVariables),
    ...(parsed.error?.issues ?? []).map((issue) => `${issue.path.join('.')}: ${issue.message}`),
  ];
  if (!parsed.success || bad.length > 0)
    throw new Error(`The configuration is wrong:\n  ${bad.join('\n  ')}`);
  const env = parsed.data;
  if (env.TRISTATE_SERVICE !== service) {
    throw new Error(`TRISTATE_SERVICE is ${env.TRISTATE_SERVICE}, but this is the ${service} process`);
  }
  return Object.freeze({
    service,
    services: env.TRISTATE_SERVICES,
    name: env.TRISTATE_NAME,
    stage: env.TRISTATE_STAGE,
    http: env.TRISTATE_HTTP_ADDRESS,
    transport: service === 'monolith' ? 'in-process' : env.TRISTATE_TRANSPORT,
    grpc: env.TRISTATE_TRANSPORT === 'grpc' ? env.TRISTATE_CALL_ADDRESS : undefined,
    rpc: env.TRISTATE_TRANSPORT === 'rpc' ? env.TRISTATE_CALL_ADDRESS : undefined,
    advertisedHost: env.TRISTATE_ADVERTISED_HOST ?? env.TRISTATE_HTTP_ADDRESS.host,
    ...databaseConfigs(env),
    consistency: {
      level: env.TRISTATE_CONSISTENCY_DEFAULT,
      readYourWrites: env.TRISTATE_CONSISTENCY_READ_YOUR_WRITES,
      windowMs: env.TRISTATE_CONSISTENCY_WINDOW_MS,
      waitMs: env.TRISTATE_CONSISTENCY_WAIT_MS,
    },
    overload: {
      enabled: env.TRISTATE_OVERLOAD,
      ordersInFlight: env.TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT,
      readsInFlight: env.TRISTATE_OVERLOAD_READS_IN_FLIGHT,
    },
    balancing: {
      frontDoor: env.TRISTATE_BALANCING_FRONT_DOOR,
      grpc: env.TRISTATE_BALANCING_GRPC,
      adaptive: env.TRISTATE_BALANCING_ADAPTIVE,
      eject: env.TRISTATE_BALANCING_EJECT,
    },
    databaseFailover: databaseFailoverConfig(env),
    redis: redisConfig(env),
    store: readStoreAccess(env),
    heartbeat: heartbeatConfig(env),
    version: withRelease(readVersion(), env.TRISTATE_RELEASE),
    canaryPercent: env.TRISTATE_CANARY_PERCENT,
    canaries: env.TRISTATE_CANARIES,
    peers: env.TRISTATE_PEERS,
    order: { deadlineMs: env.TRISTATE_ORDER_DEADLINE_MS, batching: env.TRISTATE_ORDER_BATCHING },
    transactions: readTransactionsConfig(env, env.TRISTATE_PEERS.has('coordinator')),
    retentionMs: env.TRISTATE_ORDER_RETENTION,
    invariantsIntervalMs: env.TRISTATE_INVARIANTS_INTERVAL_SECONDS * 1_000,
    catalogueProducts: env.TRISTATE_CATALOGUE_PRODUCTS,
    topology: env.TRISTATE_TOPOLOGY,
    consoleUrl: env.TRISTATE_CONSOLE_URL,
    tracing: readTracingConfig(environment),
    secrets: readSecrets(env.TRISTATE_SECRETS_DIR, service),
    passwordCost: env.TRISTATE_PASSWORD_COST,
    logLevel: env.TRISTATE_LOG_LEVEL,
    patience: env.TRISTATE_DATABASE_PATIENCE,
    nodePatience: env.TRISTATE_NODE_PATIENCE,
    maxTurnWaitMs: env.TRISTATE_MAX_TURN_WAIT_SECONDS * 1_000,
  });
}

function redisConfig(env: z.infer<typeof environmentSchema>): RedisConfig | undefined {
  const { TRISTATE_REDIS_URL: url, TRISTATE_REDIS_SENTINELS: sentinels } = env;
  if (url === undefined) return undefined;
  return {
    url,
    sentinels,
    passwordFile: env.TRISTATE_REDIS_PASSWORD_FILE,
    caFile: env.TRISTATE_REDIS_CA_FILE,
    disabledProtections: env.TRISTATE_CACHE_PROTECTIONS_OFF,
  };
}

function databaseFailoverConfig(env: z.infer<typeof environmentSchema>): DatabaseFailoverConfig | undefined {
  if (env.TRISTATE_CLUSTER_RECORD === undefined) return undefined;
  return {
    recordPath: env.TRISTATE_CLUSTER_RECORD,
    evolveRecordPath: env.TRISTATE_EVOLVE_RECORD,
    replicationMembers: env.TRISTATE_REPLICATION_MEMBERS,
    synchronous: env.TRISTATE_DATABASE_SYNCHRONOUS,
    failover: env.TRISTATE_DATABASE_FAILOVER,
    ...(env.TRISTATE_DATABASE_LEASE === 'wall-clock' && { hasWallClockLease: true }),
    patience: env.TRISTATE_DATABASE_PATIENCE,
    nodePatience: env.TRISTATE_NODE_PATIENCE,
  };
}

function databaseConfigs(
  env: z.infer<typeof environmentSchema>,
): Pick<ProcessConfig, 'database' | 'contexts'> {
  return readDatabases({
    url: env.TRISTATE_DATABASE_URL,
    passwordFile: env.TRISTATE_DATABASE_PASSWORD_FILE,
    contexts: env.TRISTATE_DATABASE_CONTEXTS,
    servers: env.TRISTATE_DATABASE_SERVERS,
    cluster: env.TRISTATE_DATABASE_CLUSTER,
    poolSize: env.TRISTATE_DATABASE_POOL_SIZE,
    members: env.TRISTATE_DATABASE_MEMBERS,
    readAddress: env.TRISTATE_DATABASE_READ_ADDRESS,
    maxReplicaLagMs: env.TRISTATE_DATABASE_MAX_REPLICA_LAG_MS,
  });
}

const heartbeatConfig = (env: z.infer<typeof environmentSchema>): HeartbeatConfig => ({
  intervalMs: env.TRISTATE_HEARTBEAT_INTERVAL_MS,
  detector: env.TRISTATE_HEARTBEAT_DETECTOR,
  keepShare: env.TRISTATE_HEARTBEAT_KEEP_SHARE,
  slowStartMs: env.TRISTATE_HEARTBEAT_SLOW_START_MS,
});
