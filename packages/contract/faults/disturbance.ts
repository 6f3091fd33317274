import { z } from 'zod';
import { faultLimits } from './fault.js';

export const disturbanceLimits = {
  maxForMs: faultLimits.maxTtlMs,
  /** Longer than all deadlines of the shop. */
  maxByMs: 30_000,
  /** Active at the same time, in the launcher or in one process. */
  maxActive: 100,
} as const;

const forMs = z.int().min(1).max(disturbanceLimits.maxForMs);
const byMs = z.int().min(1).max(disturbanceLimits.maxByMs);
/** Part of the requests that is hit. */
const share = z.number().gt(0).max(1);

export const slowFields = { forMs, byMs, share };
export const failFields = { forMs, share };
export const delayFields = { forMs, byMs };

/** An act of an operator or an experiment on one process. docs/faults.md describes the verbs. */
export const disturbanceSchema = z.discriminatedUnion('verb', [
  z.strictObject({ verb: z.literal('kill'), forMs: forMs.optional() }),
  z.strictObject({ verb: z.literal('restart') }),
  z.strictObject({ verb: z.enum(['pause', 'drain', 'cut']), forMs }),
  z.strictObject({ verb: z.literal('slow'), ...slowFields }),
  z.strictObject({ verb: z.literal('fail'), ...failFields }),
  z.strictObject({ verb: z.literal('delay'), ...delayFields }),
]);
export type Disturbance = Readonly<z.infer<typeof disturbanceSchema>>;
export type Verb = Disturbance['verb'];

export const verbs = ['kill', 'restart', 'pause', 'drain', 'cut', 'slow', 'fail', 'delay'] as const;

export const disturbanceEndSchema = z.object({
  /** False if it had no effect: the process was down, or no request or connection was hit. */
  acted: z.boolean(),
  /** `slow` and `fail`: requests and calls that were hit. */
  requests: z.int().optional(),
});
export type DisturbanceEnd = z.infer<typeof disturbanceEndSchema>;

/** A disturbance in effect. */
export const listedDisturbanceSchema = z.object({
  id: z.string(),
  name: z.string(),
  verb: z.enum(verbs),
  byMs: z.int().optional(),
  share: z.number().optional(),
  leftMs: z.int(),
});
export type ListedDisturbance = z.infer<typeof listedDisturbanceSchema>;

/** Response of the launcher to a new disturbance. */
export const begunDisturbanceSchema = z.object({
  id: z.string(),
  /** `drain`: it is in effect when nginx has this view. */
  view: z.object({ epoch: z.number(), version: z.number() }).optional(),
});
export type BegunDisturbance = z.infer<typeof begunDisturbanceSchema>;

/** For example `slow 200 ms 50%`. */
export function describeDisturbance({
  verb,
  byMs,
  share = 1,
}: Pick<ListedDisturbance, 'verb' | 'byMs' | 'share'>): string {
  const percent = share < 1 ? [`${Number((share * 100).toFixed(2))}%`] : [];
  return [verb, ...(byMs === undefined ? [] : [`${byMs} ms`]), ...percent].join(' ');
}
