import { z } from 'zod';
import { topologySchema, type Topology } from '#contract/control/schemas.js';
import type { Declarations } from '#contract/declarations.js';
import type { ServiceName } from '#contract/service-names.js';
import {
  frontDoorStrategies,
  type ClientStrategy,
  type FrontDoorStrategy,
} from '#protocols/balancing/strategy.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import { json, onOff } from '#service-kit/config/environment-values.js';
import { heartbeatIntervalMs } from '#service-kit/config/heartbeats-config.js';
import type { InstanceConfig } from '#service-kit/config/instance-config.js';
import type { Secrets } from '#service-kit/config/read-secrets.js';
import { checked, declareVariables } from '#service-kit/config/read-variables.js';
import { retention } from '#service-kit/config/retention-value.js';
import { readOwnStoreAccess } from '#service-kit/config/store-config.js';
import type { TransportConfig } from '#service-kit/config/transport-config.js';
import type { StoreAccess } from '#service-kit/store/store-access.js';

/** Balancing strategy until an operator sets another. */
export interface BalancingConfig {
  readonly frontDoor: FrontDoorStrategy;
  readonly grpc: ClientStrategy;
  /** Whether weights follow the load that the instances report. */
  readonly adaptive: boolean;
  /** Whether an instance that fails requests leaves the traffic for some time. */
  readonly eject: boolean;
}

/** Heartbeats of the processes, and the failure detector. */
export interface HeartbeatConfig {
  readonly intervalMs: number;
  readonly detector: DetectorName;
  /** From 0 to 1: if fewer members of a service are alive, dead members get requests too. */
  readonly keepShare: number;
  /** Time after its start in which a member gets a smaller share of requests. */
  readonly slowStartMs: number;
}

export abstract class ControlPlaneConfig {
  /** The service and the name of this process. Below stage 10, another service contains the control plane. */
  abstract readonly service: ServiceName;
  abstract readonly name: string;
  abstract readonly services: Declarations;
  abstract readonly transport: TransportConfig['transport'];
  abstract readonly peers: TransportConfig['peers'];
  abstract readonly secrets: Pick<Secrets, 'serviceKey'>;
  abstract readonly topology: Topology | undefined;
  abstract readonly heartbeat: HeartbeatConfig;
  abstract readonly balancing: BalancingConfig;
  /** Undefined at the stages without a replicated store. */
  abstract readonly store: StoreAccess | undefined;
  /** Time for which the working records of an ended transaction are kept. Infinity: for ever. */
  abstract readonly retentionMs: number;
  /** The minimum pause between two periodic checks of the invariants. 0: no periodic check. */
  abstract readonly invariantsIntervalMs: number;
}

const readVariables = declareVariables({
  TRISTATE_TOPOLOGY: json.pipe(topologySchema).optional(),
  TRISTATE_HEARTBEAT_INTERVAL_MS: heartbeatIntervalMs,
  TRISTATE_HEARTBEAT_DETECTOR: z.enum(detectorNames).default('phi-accrual'),
  TRISTATE_HEARTBEAT_SLOW_START_MS: z.coerce.number().int().min(0).max(600_000).default(3_000),
  TRISTATE_BALANCING_FRONT_DOOR: z.enum(frontDoorStrategies).default('round-robin'),
  TRISTATE_BALANCING_ADAPTIVE: onOff.default(false),
  TRISTATE_BALANCING_EJECT: onOff.default(false),
  TRISTATE_ORDER_RETENTION: retention.prefault('7d'),
  TRISTATE_INVARIANTS_INTERVAL_SECONDS: z.coerce.number().int().min(0).max(3_600).default(15),
});

export function readControlPlaneConfig(
  { service, name, services }: InstanceConfig,
  { transport, peers, strategy, keepShare }: TransportConfig,
  secrets: Secrets,
): ControlPlaneConfig {
  const env = readVariables();
  return {
    service,
    name,
    services,
    transport,
    peers,
    secrets,
    topology: env.TRISTATE_TOPOLOGY,
    heartbeat: {
      intervalMs: env.TRISTATE_HEARTBEAT_INTERVAL_MS,
      detector: env.TRISTATE_HEARTBEAT_DETECTOR,
      keepShare,
      slowStartMs: env.TRISTATE_HEARTBEAT_SLOW_START_MS,
    },
    balancing: {
      frontDoor: env.TRISTATE_BALANCING_FRONT_DOOR,
      grpc: strategy,
      adaptive: env.TRISTATE_BALANCING_ADAPTIVE,
      eject: env.TRISTATE_BALANCING_EJECT,
    },
    store: checked(readOwnStoreAccess),
    retentionMs: env.TRISTATE_ORDER_RETENTION,
    invariantsIntervalMs: env.TRISTATE_INVARIANTS_INTERVAL_SECONDS * 1_000,
  };
}
