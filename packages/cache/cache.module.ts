import {
  ConfigurableModuleBuilder,
  Inject,
  Logger,
  Module,
  type DynamicModule,
  type InjectionToken,
  type OnApplicationShutdown,
  type OnModuleInit,
} from '@nestjs/common';
import { allProtections, type SourceOptions } from './cache-options.js';
import { CacheService } from './cache-service.js';
import { CacheStore } from './cache-store.js';
import { Cache } from './cache.js';
import type { CacheLogger } from './observers.js';
import { withPlainSource, type LoadOptions } from './plain-source.js';

export type CacheModuleOptions = LoadOptions | SourceOptions;

export interface CacheRegistration {
  /** Makes the cache available in every module. Default: false. */
  readonly isGlobal?: boolean;
  /** For a module that uses several caches: the token for `@Inject`. Default: `CacheService`. */
  readonly token?: InjectionToken;
}

const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN } = new ConfigurableModuleBuilder<CacheModuleOptions>()
  .setClassMethodName('forRoot')
  .setExtras<CacheRegistration>({ isGlobal: false, token: CacheService }, register)
  .build();

function register(
  module: DynamicModule,
  { isGlobal = false, token = CacheService }: CacheRegistration,
): DynamicModule {
  const alias = token === CacheService ? [] : [{ provide: token, useExisting: CacheService }];
  return {
    ...module,
    global: isGlobal,
    providers: [...(module.providers ?? []), ...alias],
    exports: [token],
  };
}

/** Each call of `forRoot` or `forRootAsync` provides one `CacheService`, with connections of its own. */
@Module({ providers: [{ provide: CacheService, inject: [MODULE_OPTIONS_TOKEN], useFactory: openCache }] })
export class CacheModule extends ConfigurableModuleClass implements OnModuleInit, OnApplicationShutdown {
  constructor(@Inject(CacheService) private readonly cache: CacheService) {
    super();
  }

  onModuleInit(): Promise<void> {
    return this.cache.check();
  }

  /** The last requests read through the cache, and have ended now. */
  onApplicationShutdown(): void {
    this.cache.close();
  }
}

/** Waits for the first contact with Redis, so that the hooks of every module can use the cache. */
async function openCache(given: CacheModuleOptions): Promise<CacheService> {
  const options = 'source' in given ? given : withPlainSource(given);
  const {
    redis,
    source,
    metrics,
    logger = nestLogger(options.name),
    protections = () => allProtections,
  } = options;
  const store = new CacheStore(redis, metrics, logger);
  const parts = {
    store,
    metrics,
    logger,
    protections,
    ...(options.overloaded && { overloaded: options.overloaded }),
  };
  const newCache = (cluster = options.cluster) => new Cache(parts, { ...options, cluster }, source);
  const cache = new CacheService(store, newCache, source.identity?.bind(source));
  await store.requireSupported();
  return cache;
}

/** Logs only the message of an error, because its other fields can contain the password. */
function nestLogger(name: string): CacheLogger {
  const logger = new Logger(`Cache ${name}`);
  const at =
    (level: 'debug' | 'log' | 'warn' | 'error'): CacheLogger['info'] =>
    ({ err }, message) =>
      logger[level](err instanceof Error && err.message !== '' ? `${message}: ${err.message}` : message);
  return { debug: at('debug'), info: at('log'), warn: at('warn'), error: at('error') };
}
