import { z } from 'zod';
import { disturbanceLimits } from '../faults/disturbance.js';
import { listedMembersSchema } from '../membership/listed-members.js';
import { detectorNames } from '#protocols/failure-detector/detector.js';

/** Shorter than all timeouts between client and control plane. */
const maxWaitMs = 5_000;

export const membersQuerySchema = z.strictObject({
  /** EPOCH.VERSION of the known view. */
  known: z
    .string()
    .regex(/^\d{1,16}\.\d{1,16}$/, 'must be EPOCH.VERSION')
    .optional(),
  waitMs: z
    .string()
    .regex(/^\d{1,5}$/, 'must be a whole number of milliseconds')
    .transform(Number)
    .pipe(z.int().max(maxWaitMs))
    .default(maxWaitMs),
});

export const drainTimeSchema = z.int().min(1).max(disturbanceLimits.maxForMs);

export const drainQuerySchema = z.object({
  forMs: z
    .string()
    .regex(/^\d{1,6}$/, 'must be a whole number of milliseconds')
    .transform(Number)
    .pipe(drainTimeSchema)
    .optional(),
});

export const undrainQuerySchema = z.object({ id: z.uuid().optional() });

export const drainedSchema = z.object({
  version: z.number(),
  id: z.string().optional().meta({ description: 'Of a drain with a time limit' }),
});

export const detectorSchema = z.strictObject({ detector: z.enum(detectorNames) });

export const membersSchema = listedMembersSchema.meta({ id: 'Members' });

export const serviceMetricsSchema = z
  .object({
    instances: z.array(
      z.object({
        name: z.string(),
        metrics: z.string().meta({ description: 'In the format of Prometheus' }),
      }),
    ),
  })
  .meta({ id: 'ServiceMetrics' });
export type ServiceMetrics = z.infer<typeof serviceMetricsSchema>;
