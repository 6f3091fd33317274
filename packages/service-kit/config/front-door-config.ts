import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { frontDoorStrategies, type FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import type { PlannedCanaries } from '#contract/canaries.js';
import type { Declarations } from '#contract/declarations.js';
import { overloadVariables, type OverloadConfig } from './admission-config.js';
import { canaries, consoleUrl, declarations, keepShare } from './environment-values.js';
import { declareVariables, type Environment } from './read-variables.js';

/**
 * Configuration of the process that writes nginx's configuration, if nginx runs in a container of its own.
 */
export interface FrontDoorConfig {
  /** The configuration folder of nginx, shared with its container. */
  readonly folder: string;
  /** Write the initial configuration for nginx, and end. */
  readonly once: boolean;
  /** False where nginx has another process namespace, and its container watches the configuration. */
  readonly signalsNginx: boolean;
  /** HOST:PORT, or a port alone. */
  readonly listen: string;
  readonly workers: number;
  readonly upstreamKeepAlive: number;
  /** Addresses or networks whose X-Forwarded-For names the client. */
  readonly trustedProxies: readonly string[];
  readonly orderDeadlineMs: number;
  readonly strategy: FrontDoorStrategy;
  readonly limits: OverloadConfig;
  /** From 0 to 1: if fewer members of a service are alive, dead ones get requests too. */
  readonly keepShare: number;
  /** Address of the console for browsers, to which `/` leads. */
  readonly consoleUrl: string | undefined;
  readonly services: Declarations;
  /** HOST:PORT of every planned instance, by service. */
  readonly upstreams: ReadonlyMap<string, readonly string[]>;
  /**
   * The configured canary instances, by service. `upstreams` does not contain them. Empty at the stages with a control
   * plane.
   */
  readonly canaries: PlannedCanaries;
  /** Source of the list of instances; absent in stages without a control plane. */
  readonly controlPlane: { readonly url: string; readonly adminToken: string } | undefined;
}

const addresses = z.string().transform((text, context) => {
  const map = new Map<string, string[]>();
  for (const part of text.split(';').filter((part) => part !== '')) {
    const match = /^([a-z][a-z0-9-]*)=([^\s=]+)$/.exec(part);
    const copies = match?.[2]?.split(',') ?? [];
    if (match?.[1] === undefined || !copies.every((copy) => /^[^:\s]+:\d{1,5}$/.test(copy))) {
      context.addIssue({ code: 'custom', message: `"${part}" is not SERVICE=HOST:PORT,HOST:PORT` });
      return z.NEVER;
    }
    map.set(match[1], copies);
  }
  return map;
});

const networks = z
  .string()
  .default('')
  .transform((text) => text.split(/[\s,]+/).filter((part) => part !== ''))
  .pipe(z.array(z.union([z.ipv4(), z.cidrv4()], 'must be an IPv4 address, or a network such as 10.0.0.0/8')));

const readVariables = declareVariables({
  TRISTATE_FRONT_DOOR_FOLDER: z.string().min(1),
  TRISTATE_FRONT_DOOR_ONCE: z.enum(['yes', 'no']).default('no'),
  TRISTATE_FRONT_DOOR_SIGNAL: z.enum(['yes', 'no']).default('yes'),
  TRISTATE_FRONT_DOOR_LISTEN: z.string().regex(/^([^:\s]+:)?\d{1,5}$/, 'must be HOST:PORT or a port'),
  TRISTATE_FRONT_DOOR_WORKERS: z.coerce.number().int().min(1).max(64).default(1),
  TRISTATE_FRONT_DOOR_UPSTREAM_KEEP_ALIVE: z.coerce.number().int().min(1).max(1024).default(512),
  TRISTATE_FRONT_DOOR_TRUSTED_PROXIES: networks,
  TRISTATE_FRONT_DOOR_STRATEGY: z.enum(frontDoorStrategies).default('round-robin'),
  TRISTATE_FRONT_DOOR_UPSTREAMS: addresses,
  TRISTATE_CANARIES: canaries,
  TRISTATE_SERVICES: declarations,
  TRISTATE_HEARTBEAT_KEEP_SHARE: keepShare,
  ...overloadVariables,
  TRISTATE_CONSOLE_URL: consoleUrl,
  TRISTATE_CONTROL_PLANE_URL: z.url({ protocol: /^https?$/ }).optional(),
  TRISTATE_SECRETS_DIR: z.string().min(1),
});

/** @throws Error that lists all invalid keys and missing secrets */
export function readFrontDoorConfig(environment?: Environment): FrontDoorConfig {
  const env = readVariables(environment);
  const url = env.TRISTATE_CONTROL_PLANE_URL;
  return Object.freeze({
    folder: env.TRISTATE_FRONT_DOOR_FOLDER,
    once: env.TRISTATE_FRONT_DOOR_ONCE === 'yes',
    signalsNginx: env.TRISTATE_FRONT_DOOR_SIGNAL === 'yes',
    listen: env.TRISTATE_FRONT_DOOR_LISTEN,
    workers: env.TRISTATE_FRONT_DOOR_WORKERS,
    upstreamKeepAlive: env.TRISTATE_FRONT_DOOR_UPSTREAM_KEEP_ALIVE,
    trustedProxies: env.TRISTATE_FRONT_DOOR_TRUSTED_PROXIES,
    orderDeadlineMs: env.TRISTATE_ORDER_DEADLINE_MS,
    strategy: env.TRISTATE_FRONT_DOOR_STRATEGY,
    limits: {
      enabled: env.TRISTATE_OVERLOAD,
      ordersInFlight: env.TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT,
      readsInFlight: env.TRISTATE_OVERLOAD_READS_IN_FLIGHT,
    },
    keepShare: env.TRISTATE_HEARTBEAT_KEEP_SHARE,
    consoleUrl: env.TRISTATE_CONSOLE_URL,
    services: env.TRISTATE_SERVICES,
    upstreams: env.TRISTATE_FRONT_DOOR_UPSTREAMS,
    canaries: env.TRISTATE_CANARIES,
    controlPlane:
      url === undefined
        ? undefined
        : { url, adminToken: readFileSync(join(env.TRISTATE_SECRETS_DIR, 'admin-token'), 'utf8').trim() },
  });
}
