import { z } from 'zod';
import { protocolNames, type ProtocolName } from '#contract/choices.js';
import { onOff, orderDeadlineMs } from './environment-values.js';
import { declareVariables, type Environment } from './read-variables.js';
import { hasPeer } from './transport-config.js';

export abstract class TransactionsConfig {
  /** The protocol of a request that names no protocol. Default: `saga`. */
  abstract readonly defaultProtocol: ProtocolName;
  /** True if every customer may choose a protocol that can break the invariants. Default: false. */
  abstract readonly allowsUnsafeProtocols: boolean;
  /** A request waits this long for its outcome, and then gets 202. Default: 2,000. */
  abstract readonly deadlineMs: number;
}

export type TransactionsOptions = Partial<TransactionsConfig>;

const readVariables = declareVariables({
  TRISTATE_ORDER_PROTOCOL: z.enum(protocolNames).default('saga'),
  TRISTATE_ORDER_ALLOW_UNSAFE_PROTOCOLS: onOff.default(false),
  TRISTATE_ORDER_DEADLINE_MS: orderDeadlineMs,
});

export function readTransactionsConfig(
  options: TransactionsOptions,
  environment?: Environment,
): TransactionsConfig {
  const env = readVariables(environment);
  return {
    defaultProtocol: env.TRISTATE_ORDER_PROTOCOL,
    // Without a coordinator, the protocol of a request has no effect.
    allowsUnsafeProtocols: env.TRISTATE_ORDER_ALLOW_UNSAFE_PROTOCOLS || !hasPeer('coordinator'),
    deadlineMs: env.TRISTATE_ORDER_DEADLINE_MS,
    ...options,
  };
}
