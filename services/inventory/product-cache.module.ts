import type { DynamicModule } from '@nestjs/common';
import { CacheModule } from 'tristate-shop/cache';
import { Metrics, Problem } from 'tristate-shop/service';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { Logger } from '#service-kit/logging/logger.js';
import { Settings } from '#service-kit/settings/settings.js';
import { observeRedis } from './adapters/observe-redis.js';
import { productCacheOptions } from './adapters/product-cache.js';
import { ProductSource } from './adapters/product-source.js';
import { readCacheConfig } from './config.js';

export { hasRedis } from './config.js';

/** The cache of products, with the shop's additions: positions in PostgreSQL's log, metrics, and an operator's settings. */
export const productCacheModule: DynamicModule = {
  ...CacheModule.forRootAsync({
    inject: [ContextDatabases, Metrics, Settings, Logger],
    useFactory: ({ inventory }: ContextDatabases, metrics: Metrics, settings: Settings, logger: Logger) => {
      const { redis, maxReplicaLagMs } = readCacheConfig();
      observeRedis(redis, metrics.traffic);
      return {
        ...productCacheOptions(maxReplicaLagMs),
        redis,
        source: new ProductSource(inventory.reader, inventory.database),
        metrics,
        logger,
        protections: () => settings.cache,
        overloaded: () => new Problem('overloaded'),
      };
    },
  }),
  global: true,
};
