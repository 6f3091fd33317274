import { z } from 'zod';
import type { Declarations } from '#contract/declarations.js';
import type { ServiceName } from '#contract/service-names.js';
import type { Address } from '#database/config.js';
import { address, consoleUrl, declarations } from './environment-values.js';
import { declareVariables, type Environment } from './read-variables.js';
import { readTracingConfig, type TracingConfig } from './tracing-config.js';
import { readVersion, withRelease } from './version.js';

export interface ServiceOptions {
  /** The service's key in `services` of the values. */
  readonly name: ServiceName;
  /** The services whose modules this process contains, and whose routes it therefore has. Default: none. */
  readonly contains?: readonly ServiceName[];
  /**
   * True if no route writes anything before it throws a `Problem` that promises no effect, such as `no-primary`.
   * Default: false, so that such a problem of a writing route reaches the caller as an unknown outcome.
   */
  readonly hasAtomicRoutes?: boolean;
}

/** This instance of a service, as the launcher or the chart describes it. */
export abstract class InstanceConfig {
  abstract readonly service: ServiceName;
  abstract readonly contains: readonly ServiceName[];
  abstract readonly hasAtomicRoutes: boolean;
  /** All services of the shop, as the values declare them. */
  abstract readonly services: Declarations;
  /** Name of this process, for example `order-1`. Responses contain it in X-Served-By. */
  abstract readonly name: string;
  /** 1 to 10. */
  abstract readonly stage: number;
  abstract readonly http: Address;
  /** Host name for other processes, if this process listens on all addresses of its machine. */
  abstract readonly advertisedHost: string;
  /** Version of the shop, plus the name of any custom program or image: `0.4.0+wrong` for a program named `wrong`. */
  abstract readonly version: string;
  /** Set only in a canary: the percentage (0 to 100) of the service's requests that all its canaries get together. */
  abstract readonly canaryPercent: number | undefined;
  /** Address of the console for browsers, to which `/` leads. */
  abstract readonly consoleUrl: string | undefined;
  /** OpenTelemetry collector that receives the spans of this process. Without it, there are no spans. */
  abstract readonly tracing: TracingConfig | undefined;
  abstract readonly logLevel: string;
}

export const logLevel = z
  .enum(['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'])
  .default('info');

const variables = {
  TRISTATE_SERVICE: z.string().optional(),
  TRISTATE_SERVICES: declarations,
  TRISTATE_NAME: z.string().regex(/^[a-z0-9.-]{1,63}$/),
  TRISTATE_STAGE: z.coerce.number().int().min(1).max(10),
  TRISTATE_HTTP_ADDRESS: address,
  TRISTATE_ADVERTISED_HOST: z
    .string()
    .regex(/^[^:\s]+$/, 'must be a host without a port')
    .optional(),
  TRISTATE_CANARY_PERCENT: z.coerce.number().int().min(0).max(100).optional(),
  TRISTATE_RELEASE: z.string().default(''),
  TRISTATE_CONSOLE_URL: consoleUrl,
  TRISTATE_LOG_LEVEL: logLevel,
};
const readVariables = declareVariables(variables);

export const notDeclared = (service: ServiceName): string =>
  `${service} is not declared: add it to \`services\` in the values, which set TRISTATE_SERVICES`;

export function readInstanceConfig(
  { name: service, contains = [], hasAtomicRoutes = false }: ServiceOptions,
  environment: Environment = process.env,
): InstanceConfig {
  if (!Object.keys(variables).some((name) => name in environment))
    throw new Error(`${service} runs inside a shop: start it with \`npx tristate up --values FILE\``);
  const env = readVariables(environment);
  if ((env.TRISTATE_SERVICE ?? service) !== service)
    throw new Error(`TRISTATE_SERVICE is ${env.TRISTATE_SERVICE}, but this is the ${service} process`);
  if (!Object.hasOwn(env.TRISTATE_SERVICES, service)) throw new Error(notDeclared(service));
  return {
    service,
    contains,
    hasAtomicRoutes,
    services: env.TRISTATE_SERVICES,
    name: env.TRISTATE_NAME,
    stage: env.TRISTATE_STAGE,
    http: env.TRISTATE_HTTP_ADDRESS,
    advertisedHost: env.TRISTATE_ADVERTISED_HOST ?? env.TRISTATE_HTTP_ADDRESS.host,
    version: withRelease(readVersion(), env.TRISTATE_RELEASE),
    canaryPercent: env.TRISTATE_CANARY_PERCENT,
    consoleUrl: env.TRISTATE_CONSOLE_URL,
    tracing: readTracingConfig(environment),
    logLevel: env.TRISTATE_LOG_LEVEL,
  };
}
