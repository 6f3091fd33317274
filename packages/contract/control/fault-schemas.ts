import { z } from 'zod';
import { faultLimits } from '../faults/fault.js';
import { faultActions } from '#protocols/commit/failpoints.js';
import type { ProtocolEvent, What } from '#protocols/trace/protocol-event.js';
import { gidSchema } from '../gid.js';
import { settingsSchema } from './settings.js';

const { minTtlMs, maxTtlMs, minDurationMs, maxDurationMs, maxCount } = faultLimits;

/** Format of ids that the front door accepts. It replaces all others. */
const correlationIdSchema = z
  .string()
  .regex(/^[A-Za-z0-9._:-]{1,64}$/, 'must be 1 to 64 letters, digits, dots, hyphens, colons or underscores');

const ttlMsSchema = z.int().min(minTtlMs).max(maxTtlMs).meta({ description: 'Time to live' });

/** Failpoints, actions and processes are checked later, and have their own error codes. */
export const newFaultSchema = z
  .strictObject({
    point: z.string().max(100).meta({ example: 'coordinator.decision.after-log' }),
    action: z
      .string()
      .max(32)
      .meta({ example: 'crash', description: faultActions.join(', ') }),
    ttlMs: ttlMsSchema,
    process: z
      .string()
      .max(63)
      .optional()
      .meta({ description: 'Name of a process, or of a service for all its instances' }),
    durationMs: z
      .int()
      .min(minDurationMs)
      .max(maxDurationMs)
      .optional()
      .meta({ description: 'Duration of a delay or a pause' }),
    percent: z.int().min(1).max(100).optional().meta({ description: 'Probability of an effect, in percent' }),
    nth: z
      .int()
      .min(1)
      .max(maxCount)
      .optional()
      .meta({ description: 'First effect: at the nth time that a process reaches the failpoint' }),
    times: z
      .int()
      .min(1)
      .max(maxCount)
      .optional()
      .meta({ description: 'Maximum of effects. Default: 1 for a crash, unlimited otherwise' }),
    correlationId: correlationIdSchema
      .optional()
      .meta({ description: 'Id of a request: the fault affects only its transaction' }),
  })
  .superRefine(({ action, durationMs }, context) => {
    if (durationMs === undefined || action === 'delay' || action === 'pause') return;
    context.addIssue({
      code: 'custom',
      path: ['durationMs'],
      message: 'only a delay or a pause takes a time of its own',
    });
  });

export const pointListSchema = z.object({
  points: z.array(z.object({ point: z.string(), actions: z.array(z.string()) })),
});

export const newTraceSchema = z.strictObject({ correlationId: correlationIdSchema, ttlMs: ttlMsSchema });

const countSchema = z.int().min(0);

export const faultSchema = z
  .object({
    id: z.string(),
    point: z.string(),
    action: z.enum(faultActions),
    processes: z.array(z.string()),
    ttlMs: z.int(),
    leftMs: z.int(),
    durationMs: z.int().optional(),
    percent: z.int(),
    nth: z.int(),
    times: z.int().optional(),
    correlationId: z.string().optional(),
    addedAt: z.string(),
    acted: countSchema.meta({ description: 'Number of effects in all processes' }),
  })
  .meta({ id: 'Fault' });

export const unreachedSchema = z
  .array(z.string())
  .meta({ description: 'Processes that did not respond within a second' });

export const addedFaultSchema = faultSchema.extend({ unreached: unreachedSchema });

export const faultListSchema = z.object({
  faults: z.array(faultSchema),
  ended: z.array(faultSchema.extend({ ended: z.enum(['time-is-up', 'acted-often-enough', 'removed']) })),
});

export const removedSchema = z.object({ removed: z.int() });

export const auditEntrySchema = z
  .object({
    at: z.string(),
    who: z.enum(['admin', 'control-plane']),
    what: z.string(),
    detail: z.record(z.string(), z.unknown()),
  })
  .meta({ id: 'AuditEntry' });

/** Only the kind is checked: all processes of a shop have the same version, and with it the same fields. */
const whatSchema = z.looseObject({ kind: z.string() }) as unknown as z.ZodType<What>;

export const protocolEventSchema = z.object({
  gid: z.string(),
  process: z.string(),
  atUs: z.int().meta({ description: 'Hybrid logical time in microseconds since the epoch' }),
  what: whatSchema,
}) satisfies z.ZodType<ProtocolEvent>;

export const transactionSchema = z
  .object({
    gid: z.string(),
    protocol: z.string().optional(),
    outcome: z.enum(['committed', 'aborted']).optional(),
    events: z.array(protocolEventSchema).meta({ description: 'Events in causal order' }),
    log: z.array(z.object({ kind: z.string(), detail: z.string(), term: z.int(), loggedAtMs: z.int() })),
    missing: z.array(z.string()).meta({ description: 'Processes that did not respond' }),
  })
  .meta({ id: 'Transaction' });

export const repairSchema = z.object({
  gid: z.string(),
  result: z.enum(['committed', 'undone', 'nothing-to-repair']),
  detail: z.string(),
});

/** The ids of this many transactions fit into the body of one request. */
export const maxPredictedRepairs = 1_000;

export const newRepairDryRunSchema = z.strictObject({ gids: z.array(gidSchema).max(maxPredictedRepairs) });

export const predictedRepairSchema = repairSchema.extend({
  result: z.enum([...repairSchema.shape.result.options, 'refused', 'incomplete', 'failed']),
});

export const repairDryRunSchema = z.object({ repairs: z.array(predictedRepairSchema) });

export const settingsViewSchema = z.object({ settings: settingsSchema, unreached: unreachedSchema });

export type SettingsView = z.infer<typeof settingsViewSchema>;
