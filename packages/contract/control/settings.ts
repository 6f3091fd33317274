import { z } from 'zod';

const cacheProtections = z.strictObject({
  /** Caches that a product does not exist. */
  nullMarker: z.boolean(),
  /** Requests for unknown SKUs do not reach the database. */
  filter: z.boolean(),
  /** Limits the loads of a key to one in each process, and to one lease across all processes. */
  singleFlight: z.boolean(),
  /** Serves an expired value while one request reloads it. */
  staleWhileRevalidate: z.boolean(),
  /** Varies the time to live, so that values cached together do not expire together. */
  jitter: z.boolean(),
  /** Limits concurrent loads, even if Redis fails. */
  boundedLoads: z.boolean(),
  /** Prevents that a value read before a write is cached after it. */
  versions: z.boolean(),
  /** While Redis is unavailable, a process serves its latest local copies. */
  localCopies: z.boolean(),
});

/** Settings that an operator can change at run time. Missing fields keep their configured value. */
export const settingsSchema = z
  .strictObject({
    cache: cacheProtections.partial().optional(),
    overload: z.strictObject({ enabled: z.boolean() }).partial().optional(),
  })
  .meta({ id: 'Settings' });
export type SettingsChange = z.infer<typeof settingsSchema>;
export type CacheProtections = z.infer<typeof cacheProtections>;
export type CacheProtection = keyof CacheProtections;

export const cacheProtectionNames = Object.keys(cacheProtections.shape) as CacheProtection[];

export function allProtections(on: boolean): CacheProtections {
  return Object.fromEntries(cacheProtectionNames.map((name) => [name, on])) as CacheProtections;
}
