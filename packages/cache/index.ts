// `tristate-shop/cache`
export { CacheModule, type CacheModuleOptions } from './cache.module.js';
export { CacheService, type Json } from './cache-service.js';
export type { AllIds, CacheOptions, CacheSource, Found, Loaded, SourceOptions } from './cache-options.js';
export type { LoadOptions } from './plain-source.js';
export type { RedisConfig } from './redis-client.js';
