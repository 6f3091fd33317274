import { z } from 'zod';
import type { RedisConfig } from 'tristate-shop/cache';
import { replicaLagLimit } from '#service-kit/config/environment-values.js';
import { declareVariables, processEnvironment } from '#service-kit/config/read-variables.js';

export abstract class InventoryConfig {
  /** At startup, the service fills the catalogue up to this many products. */
  abstract readonly catalogueProducts: number;
}

const readVariables = declareVariables({
  TRISTATE_CATALOGUE_PRODUCTS: z.coerce.number().int().min(194).max(50_000).default(194),
});

export function readInventoryConfig(): InventoryConfig {
  const env = readVariables();
  return { catalogueProducts: env.TRISTATE_CATALOGUE_PRODUCTS };
}

/** False in the stages before the cache. */
export const hasRedis = (): boolean => processEnvironment()['TRISTATE_REDIS_URL'] !== undefined;

const readCacheVariables = declareVariables({
  TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: replicaLagLimit,
  TRISTATE_REDIS_URL: z.url({
    protocol: /^rediss?$/,
    error:
      'must be the redis:// or rediss:// URL of one server, or of the master name that TRISTATE_REDIS_SENTINELS know',
  }),
  TRISTATE_REDIS_SENTINELS: z
    .string()
    .transform((text) => text.split(/[\s,]+/).filter((part) => part !== ''))
    .pipe(z.array(z.string().regex(/^([\w.-]+|\[[\da-f:.]+\]):\d{1,5}$/i, 'must be HOST:PORT,HOST:PORT')))
    .optional(),
  TRISTATE_REDIS_PASSWORD_FILE: z.string().min(1).optional(),
  TRISTATE_REDIS_CA_FILE: z.string().min(1).optional(),
});

/** Replicas with a larger lag than `maxReplicaLagMs` get no reads, so the cache loads no older value. */
export function readCacheConfig(): { redis: RedisConfig; maxReplicaLagMs: number } {
  const env = readCacheVariables();
  return {
    redis: {
      url: env.TRISTATE_REDIS_URL,
      sentinels: env.TRISTATE_REDIS_SENTINELS,
      passwordFile: env.TRISTATE_REDIS_PASSWORD_FILE,
      caFile: env.TRISTATE_REDIS_CA_FILE,
    },
    maxReplicaLagMs: env.TRISTATE_DATABASE_MAX_REPLICA_LAG_MS,
  };
}
