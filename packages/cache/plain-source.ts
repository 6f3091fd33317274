import { z } from 'zod';
import { allProtections, startPosition, type CacheSource, type SourceOptions } from './cache-options.js';
import type { RedisConfig } from './redis-client.js';

/** A cache in front of a function. */
export interface LoadOptions {
  /** `redis://…` or `rediss://…`, or the settings for Sentinels, a password file or a private authority. */
  readonly redis: string | RedisConfig;
  /** Caches of one name on one Redis share their entries, whose keys begin with `tristate/NAME`. */
  readonly name: string;
  /** Returns the value, or null or undefined if there is none. It must show every write that has been invalidated. */
  readonly load: (id: string) => unknown;
  /** Average time for which a value is cached; each entry differs by up to 40 %. Default: 60,000. */
  readonly ttlMs?: number;
  /** The same for the absence of a value. Default: 5,000, or `ttlMs` if that is shorter. */
  readonly absentTtlMs?: number;
  /** Time for which an expired value is still served, while it is loaded in the background. Default: 0. */
  readonly staleMs?: number;
  /** Time for which a process serves a value without asking Redis. Each invalidation waits as long. Default: 25. */
  readonly sharedForMs?: number;
  /** A longer load fails its reads, and is not stored. Default: 10,000. */
  readonly loadTimeoutMs?: number;
  /** Concurrent loads of one process. Up to 2,000 further loads wait, and other reads fail with 503. Default: 32. */
  readonly maxConcurrentLoads?: number;
  /** While Redis is down or has lost its data, serve copies up to twice `ttlMs` old instead of loading. Default: false. */
  readonly localCopies?: boolean;
}

const url = z.url({
  protocol: /^rediss?$/,
  hostname: /./,
  error: 'expected a URL such as redis://localhost:6379',
});
/** Node's timers end at once after a longer time. */
const timerMs = z.int().max(2 ** 31 - 2);
const optionsSchema = z.strictObject({
  redis: z.preprocess(
    (redis) => (typeof redis === 'object' ? redis : { url: redis }),
    z.looseObject({ url }),
  ),
  name: z.string().regex(/^[\w.-]+$/, 'expected letters, digits, "_", "." or "-"'),
  load: z.custom<LoadOptions['load']>((load) => typeof load === 'function', 'expected a function'),
  ttlMs: z.int().positive().default(60_000),
  absentTtlMs: z.int().positive().optional(),
  staleMs: z.int().nonnegative().default(0),
  sharedForMs: timerMs.nonnegative().default(25),
  loadTimeoutMs: timerMs.positive().default(10_000),
  maxConcurrentLoads: z.int().positive().default(32),
  localCopies: z.boolean().default(false),
});

/** Checks the options, and turns the function into a source in which everything has the same position. */
export function withPlainSource(options: LoadOptions): SourceOptions {
  const { data, error } = optionsSchema.safeParse(options);
  if (error) throw new TypeError(`The options of CacheModule are invalid:\n${z.prettifyError(error)}`);
  const { load, loadTimeoutMs, localCopies, ttlMs, absentTtlMs = Math.min(ttlMs, 5_000), ...rest } = data;
  const loadOne: CacheSource<unknown>['load'] = async ([id = '']) => {
    const timeout = Promise.withResolvers<never>();
    const fail = (): void =>
      timeout.reject(new Error(`A load of the cache ${data.name} has exceeded loadTimeoutMs.`));
    const loading = Promise.race([load(id), timeout.promise]);
    const timer = setTimeout(fail, loadTimeoutMs);
    const value: unknown = JSON.parse(
      JSON.stringify((await loading.finally(() => clearTimeout(timer))) ?? null),
    );
    return { values: new Map([[id, value ?? undefined]]), atLeast: startPosition, atMost: startPosition };
  };
  const position = () => Promise.resolve(startPosition);
  const protections = { ...allProtections, localCopies };
  // An invalidation, and the entry that follows it, must outlive the copies that they outdate.
  const outdatesMs = localCopies ? 2 * Math.max(ttlMs, absentTtlMs) : 0;
  return {
    ...rest,
    cluster: 'tristate',
    ttlMs,
    absentTtlMs,
    maxStaleMs: outdatesMs,
    floorTtlMs: Math.max(outdatesMs, loadTimeoutMs),
    leaseWaitMs: loadTimeoutMs,
    source: { isPlain: true, load: loadOne, loadLatest: loadOne, position, epoch: () => 0 },
    protections: () => protections,
  };
}
