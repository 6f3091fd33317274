import { z } from 'zod';
import { declareVariables } from './read-variables.js';

export abstract class HeartbeatsConfig {
  /** It must be the interval that the control plane expects. Default: 200. */
  abstract readonly intervalMs: number;
  /** The longest time that this process serves after SIGTERM while other processes are replaced. Default: 0. */
  abstract readonly maxTurnWaitMs: number;
}

export type HeartbeatsOptions = Partial<HeartbeatsConfig>;

export const heartbeatIntervalMs = z.coerce.number().int().min(20).max(10_000).default(200);

const readVariables = declareVariables({
  TRISTATE_HEARTBEAT_INTERVAL_MS: heartbeatIntervalMs,
  TRISTATE_MAX_TURN_WAIT_SECONDS: z.coerce.number().int().min(0).max(3_600).default(0),
});

export function readHeartbeatsConfig(options: HeartbeatsOptions): HeartbeatsConfig {
  const env = readVariables();
  return {
    intervalMs: env.TRISTATE_HEARTBEAT_INTERVAL_MS,
    maxTurnWaitMs: env.TRISTATE_MAX_TURN_WAIT_SECONDS * 1_000,
    ...options,
  };
}
