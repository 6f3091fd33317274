interface Counter<Label extends string> {
  inc(labels: Record<'cache' | Label, string>, count?: number): void;
}

/** Counters, a gauge and a histogram as prom-client has them, and a summary of the traffic. */
export interface CacheMetrics {
  readonly cacheReads: Counter<'result'>;
  readonly cacheLoads: Counter<never>;
  readonly cacheStores: Counter<'outcome'>;
  readonly cacheInvalidations: Counter<'outcome'>;
  readonly cacheDropped: Counter<never>;
  readonly redisUp: { set(value: number): void };
  readonly redis: { observe(labels: { command: string; outcome: string }, seconds: number): void };
  readonly traffic: {
    countCacheRead(isHit: boolean): void;
    countCall(server: 'redis', outcome: 'success' | 'failure' | 'timeout'): void;
    noteServer(server: 'redis', state: 'responding' | 'silent' | 'down'): void;
  };
}

/** A logger with the methods of pino. An error of ioredis has the arguments of its command, which can be a password. */
export type CacheLogger = Record<
  'debug' | 'info' | 'warn' | 'error',
  (fields: { err?: unknown; cache?: string; command?: string }, message: string) => void
>;
