import { z } from 'zod';
import { faultLimits } from './fault.js';

export const disturbanceLimits = {
  maxForMs: faultLimits.maxTtlMs,
  /** Longer than all deadlines of the shop. */
  maxByMs: 30_000,
  /** A smaller offset of a clock cannot be told from the time that its reading takes. */
  minOffsetMs: 500,
  maxOffsetMs: 365 * 86_400_000,
  /** Of one side of a partition. */
  maxNames: 40,
  /** Active at the same time, in the launcher or in one process. */
  maxActive: 100,
} as const;

const forMs = z.int().min(1).max(disturbanceLimits.maxForMs);
const byMs = z.int().min(1).max(disturbanceLimits.maxByMs);
/** Part of the requests that is hit. */
const share = z.number().gt(0).max(1);

const names = z.array(z.string().regex(/^[\w-]{1,64}$/)).max(disturbanceLimits.maxNames);

export function isClockOffset(ms: number): boolean {
  return Math.abs(ms) >= disturbanceLimits.minOffsetMs && Math.abs(ms) <= disturbanceLimits.maxOffsetMs;
}
/** For messages. */
export const clockOffsetRange = 'an offset with its unit, such as -30s or +8h, from 500ms to 365d';

export const slowFields = { forMs, byMs, share };
export const failFields = { forMs, share };
/** If `from` is set, only the network links to the processes in `from` are delayed. */
export const delayFields = { forMs, byMs, from: names.min(1).optional() };
/** Without `from`, the process is cut off from all others. */
export const cutFields = { forMs, from: names.min(1).optional() };
/** `with`: the other processes on its side. */
export const partitionFields = { forMs, with: names };
export const clockFields = { forMs, byMs: z.int().refine(isClockOffset, `must be ${clockOffsetRange}`) };

/** An action of an operator or an experiment on one process. docs/guide/faults.md describes the verbs. */
export const disturbanceSchema = z.discriminatedUnion('verb', [
  z.strictObject({ verb: z.literal('kill'), forMs: forMs.optional() }),
  z.strictObject({ verb: z.literal('restart') }),
  z.strictObject({ verb: z.enum(['pause', 'drain']), forMs }),
  z.strictObject({ verb: z.literal('cut'), ...cutFields }),
  z.strictObject({ verb: z.literal('partition'), ...partitionFields }),
  z.strictObject({ verb: z.literal('clock'), ...clockFields }),
  z.strictObject({ verb: z.literal('slow'), ...slowFields }),
  z.strictObject({ verb: z.literal('fail'), ...failFields }),
  z.strictObject({ verb: z.literal('delay'), ...delayFields }),
]);
export type Disturbance = Readonly<z.infer<typeof disturbanceSchema>>;
export type Verb = Disturbance['verb'];

export const verbs = [
  'kill',
  'restart',
  'pause',
  'drain',
  'cut',
  'slow',
  'fail',
  'delay',
  'partition',
  'clock',
] as const;

/** The other processes that a disturbance names: the rest of a partition's group, or the far ends of a cut or a delay. */
export function othersOf(one: Disturbance | ListedDisturbance): readonly string[] {
  return ('with' in one ? one.with : 'from' in one ? one.from : undefined) ?? [];
}

export const disturbanceEndSchema = z.object({
  /** False if it had no effect: the process was down, or no request or connection was hit. */
  acted: z.boolean(),
  /** `slow` and `fail`: requests and calls that were hit. */
  requests: z.int().optional(),
  /** `clock`: the offset that the process has reported. */
  offsetMs: z.number().optional(),
});
export type DisturbanceEnd = z.infer<typeof disturbanceEndSchema>;

/** A disturbance in effect. */
export const listedDisturbanceSchema = z.object({
  id: z.string(),
  name: z.string(),
  verb: z.enum(verbs),
  byMs: z.int().optional(),
  share: z.number().optional(),
  with: z.array(z.string()).optional(),
  from: z.array(z.string()).optional(),
  leftMs: z.int(),
});
export type ListedDisturbance = z.infer<typeof listedDisturbanceSchema>;

/** Response of the launcher to a new disturbance. */
export const begunDisturbanceSchema = z.object({
  id: z.string(),
  /** `drain`: it is in effect when nginx has this view. */
  view: z.object({ epoch: z.number(), version: z.number() }).optional(),
  /** `clock`: the offset that the process reports now; absent if it does not respond. */
  offsetMs: z.number().optional(),
});
export type BegunDisturbance = z.infer<typeof begunDisturbanceSchema>;
