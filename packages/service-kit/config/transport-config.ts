import { z } from 'zod';
import type { PlannedCanaries } from '#contract/canaries.js';
import { remoteTransports, type RemoteTransport } from '#contract/choices.js';
import type { ServiceName } from '#contract/service-names.js';
import type { Address } from '#database/config.js';
import { clientStrategies, type ClientStrategy } from '#protocols/balancing/strategy.js';
import { address, canaries, declarations, keepShare } from './environment-values.js';
import { notDeclared } from './instance-config.js';
import { declareVariables, type Environment } from './read-variables.js';

export abstract class TransportConfig {
  /** How the services call each other. `in-process`: all services share one process. Default: `grpc`. */
  abstract readonly transport: 'in-process' | RemoteTransport;
  /** The address of the server for gRPC or the RPC. Undefined if no service calls this process in these ways. */
  abstract readonly callAddress: Address | undefined;
  /** HOST:PORT of the other services' processes. */
  abstract readonly peers: ReadonlyMap<ServiceName, readonly string[]>;
  /** The canaries of the services that this process calls, at the stages without a control plane. */
  abstract readonly canaries: PlannedCanaries;
  /** The balancing strategy until the control plane sets another. Default: `round-robin`. */
  abstract readonly strategy: ClientStrategy;
  /** From 0 to 1: if fewer members of a service are alive, dead members get requests too. Default: 0.5. */
  abstract readonly keepShare: number;
}

export type TransportOptions = Partial<TransportConfig>;

const peers = z
  .string()
  .default('')
  .transform((text, context) => {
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

const readVariables = declareVariables({
  TRISTATE_TRANSPORT: z.enum(remoteTransports).default('grpc'),
  TRISTATE_CALL_ADDRESS: address.optional(),
  TRISTATE_PEERS: peers,
  TRISTATE_SERVICES: declarations,
  TRISTATE_CANARIES: canaries,
  TRISTATE_BALANCING_GRPC: z.enum(clientStrategies).default('round-robin'),
  TRISTATE_HEARTBEAT_KEEP_SHARE: keepShare,
});

export function readTransportConfig(options: TransportOptions, environment?: Environment): TransportConfig {
  const env = readVariables(environment);
  const unknown = env.TRISTATE_PEERS.keys().find((name) => !Object.hasOwn(env.TRISTATE_SERVICES, name));
  if (unknown !== undefined) throw new Error(`TRISTATE_PEERS: ${notDeclared(unknown)}`);
  return {
    transport: env.TRISTATE_TRANSPORT,
    callAddress: env.TRISTATE_TRANSPORT === 'rest' ? undefined : env.TRISTATE_CALL_ADDRESS,
    peers: env.TRISTATE_PEERS,
    canaries: env.TRISTATE_CANARIES,
    strategy: env.TRISTATE_BALANCING_GRPC,
    keepShare: env.TRISTATE_HEARTBEAT_KEEP_SHARE,
    ...options,
  };
}

// A root module chooses its imports with the next two functions. They never throw, since `TransportModule` reports a
// wrong value.

/** True if the services call each other over REST. */
export const usesRest = (): boolean => process.env['TRISTATE_TRANSPORT'] === 'rest';

/** True if the shop has a process of this service, and this process can call it. */
export const hasPeer = (service: ServiceName): boolean =>
  peers.safeParse(process.env['TRISTATE_PEERS']).data?.has(service) === true;
