import { z } from 'zod';
import type { RedisConfig } from '#cache/redis-client.js';
import { replicaLagLimit } from '#service-kit/config/environment-values.js';
import { readVariables } from '#service-kit/config/read-variables.js';

export abstract class InventoryConfig {
  /** At startup, the service fills the catalogue up to this many products. */
  abstract readonly catalogueProducts: number;
  /** Undefined in the stages before the cache. */
  abstract readonly redis: RedisConfig | undefined;
  /** Replicas with a larger lag get no reads, so the cache loads no older value. */
  abstract readonly maxReplicaLagMs: number;
}

const variables = {
  TRISTATE_CATALOGUE_PRODUCTS: z.coerce.number().int().min(194).max(50_000).default(194),
  TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: replicaLagLimit,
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
  TRISTATE_REDIS_PASSWORD_FILE: z.string().min(1).optional(),
  TRISTATE_REDIS_CA_FILE: z.string().min(1).optional(),
};

export function readInventoryConfig(): InventoryConfig {
  const env = readVariables(variables);
  const { TRISTATE_REDIS_URL: url, TRISTATE_REDIS_SENTINELS: sentinels } = env;
  const files = { passwordFile: env.TRISTATE_REDIS_PASSWORD_FILE, caFile: env.TRISTATE_REDIS_CA_FILE };
  return {
    catalogueProducts: env.TRISTATE_CATALOGUE_PRODUCTS,
    redis: url === undefined ? undefined : { url, sentinels, ...files },
    maxReplicaLagMs: env.TRISTATE_DATABASE_MAX_REPLICA_LAG_MS,
  };
}
