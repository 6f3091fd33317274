import { z } from 'zod';
import { maxListedGids } from './working-records.js';

/** The shapes of retention.proto as JSON. */

const gid = z.guid();
const gids = z.array(gid).max(maxListedGids);

export const progressRequestSchema = z.strictObject({ first: gid });
export const progressSchema = z.object({
  horizon: gid,
  retained: gids,
  latestBegun: gid.optional(),
  nextPage: gid.optional(),
});

export const unsettledRequestSchema = z.strictObject({
  first: gid,
  last: gid,
  retentionMs: z.int().nonnegative(),
  hasCoordinator: z.boolean(),
});
export const unsettledSchema = z.object({ gids });

export const retireRequestSchema = z.strictObject({ first: gid, last: gid, retained: gids });
export const retiredSchema = z.object({ done: z.boolean() });
