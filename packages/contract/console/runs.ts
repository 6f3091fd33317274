import { z } from 'zod';
import type { NodeState } from './pulse.js';

/** A parameter becomes an argument of a process, which cannot hold a zero byte. */
const parameterSchema = z
  .unknown()
  .refine((value) => typeof value !== 'string' || !value.includes('\0'), 'must not hold a zero byte');

/** Body of `POST /api/runs`. The console checks the parameters against the description of the lab. */
export const newRunSchema = z.strictObject({
  /** A lab of `tristate lab --list`, or `load`. */
  kind: z.string().regex(/^[a-z][a-z-]{0,30}$/, 'must be the name of a lab, or load'),
  parameters: z.record(z.string().max(40), parameterSchema).default({}),
});
export type NewRun = z.input<typeof newRunSchema>;

/** One line of `--events`. */
export const runEventSchema = z.looseObject({
  atMs: z.number(),
  kind: z.enum(['step', 'count', 'act', 'result', 'verdict']),
  code: z.string(),
});
export type RunEvent = Readonly<z.infer<typeof runEventSchema>>;

/** A fault or a silent process during the measurement of a load test. */
export interface ShopChange {
  /** Since the start of the measurement. */
  readonly atMs: number;
  readonly what: string;
  readonly state: 'fault' | NodeState;
}

/** A lab, a load test or an experiment that the console has started, without its events. */
export interface RunSummary {
  readonly id: string;
  readonly kind: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** The command that does the same in a terminal. */
  readonly command: string;
  readonly startedAtMs: number;
  /** Stage of the shop; absent without one. */
  readonly stage?: number;
  /** `stopping`: the run restores the shop. */
  readonly state: 'running' | 'stopping' | 'passed' | 'failed' | 'stopped';
  readonly hasReport: boolean;
  /** Last lines of the error output of a run without a verdict. */
  readonly error?: string;
  /** Only of a load test. */
  readonly changes?: readonly ShopChange[];
}

export interface RunState extends RunSummary {
  /** Events from `firstEvent` on: a page that is connected receives the new ones only. */
  readonly firstEvent: number;
  readonly events: readonly RunEvent[];
}
