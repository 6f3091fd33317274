import { z } from 'zod';
import { consistencyLevels, readYourWritesStrategies } from '#contract/choices.js';
import type { ConsistencyConfig } from '#database/config.js';
import { declareVariables } from './read-variables.js';

const readVariables = declareVariables({
  TRISTATE_CONSISTENCY_DEFAULT: z.enum(consistencyLevels).default('read-your-writes'),
  TRISTATE_CONSISTENCY_READ_YOUR_WRITES: z.enum(readYourWritesStrategies).default('token'),
  TRISTATE_CONSISTENCY_WINDOW_MS: z.coerce.number().int().min(1).max(60_000).default(2_000),
  TRISTATE_CONSISTENCY_WAIT_MS: z.coerce.number().int().min(0).max(5_000).default(100),
});

export function readConsistencyConfig(): ConsistencyConfig {
  const env = readVariables();
  return {
    level: env.TRISTATE_CONSISTENCY_DEFAULT,
    readYourWrites: env.TRISTATE_CONSISTENCY_READ_YOUR_WRITES,
    windowMs: env.TRISTATE_CONSISTENCY_WINDOW_MS,
    waitMs: env.TRISTATE_CONSISTENCY_WAIT_MS,
  };
}
