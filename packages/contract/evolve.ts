import { z } from 'zod';
import { evolveFailpoints, evolveMethods, evolvePhases } from '#protocols/evolve/phases.js';
import { verdictSchema } from './control/schemas.js';

/** `kill-launcher` and `kill-primary` send SIGKILL. `error` fails the phase. */
export const evolveFaultActions = ['kill-launcher', 'kill-primary', 'error'] as const;

const stageSchema = z.int().min(1).max(10);

/** Body of `POST /evolve` at the launcher. */
export const evolveRequestSchema = z.strictObject({
  to: stageSchema,
  /** Default: `live`. A step from a stage without nginx always uses `stop-and-copy`. */
  method: z.enum(evolveMethods).optional(),
  /** Checks and returns the plan, and changes nothing. */
  dryRun: z.boolean().optional(),
  /** The command that follows the run. After its end, the same request joins the run instead of being refused. */
  follower: z.strictObject({ pid: z.int(), startTime: z.string() }).optional(),
  /** Acts once, in the first step that reaches the failpoint. */
  fault: z.strictObject({ point: z.enum(evolveFailpoints), action: z.enum(evolveFaultActions) }).optional(),
});
export type EvolveRequest = z.infer<typeof evolveRequestSchema>;

const phaseSchema = z.object({
  name: z.enum(evolvePhases),
  state: z.enum(['waiting', 'running', 'done', 'failed']),
  /** Progress in English, for example `12 of 40 tables`; may be empty. */
  detail: z.string(),
  durationMs: z.number(),
});
export type EvolvePhaseView = z.infer<typeof phaseSchema>;

const stepSchema = z.object({
  from: stageSchema,
  to: stageSchema,
  /** Name of the stage `to`. */
  name: z.string(),
  method: z.enum(evolveMethods),
  /** Databases by context. Empty if the data stays where it is. */
  moves: z.array(z.object({ context: z.string(), from: z.array(z.string()), to: z.array(z.string()) })),
  phases: z.array(phaseSchema),
  rowsMoved: z.int(),
  /** Longest time for which requests waited (`live`), or were refused (`stop-and-copy`). */
  pauseMs: z.number(),
  /** Half-done orders that this step has settled. */
  halfDoneOrders: z.object({ finished: z.int(), cancelled: z.int() }),
});
export type EvolveStepView = z.infer<typeof stepSchema>;

/** A run of `evolve`, as `GET /evolve` returns it at any moment. */
export const evolveRunSchema = z.object({
  /** `planned`: a dry run. After `failed`, the shop runs at `stage`. */
  state: z.enum(['planned', 'running', 'done', 'failed']),
  from: stageSchema,
  to: stageSchema,
  /** The stage that serves the requests now. */
  stage: stageSchema,
  steps: z.array(stepSchema),
  rowsMoved: z.int(),
  maxPauseMs: z.number(),
  durationMs: z.number(),
  /** Former databases, which stay read-only. */
  readOnlyDatabases: z.array(z.string()),
  /** Checked after the last step. */
  invariants: verdictSchema.optional(),
  error: z.string().optional(),
});
export type EvolveRun = z.infer<typeof evolveRunSchema>;

/** A refusal is an expected outcome: its text names the way forward. */
export const evolveReplySchema = z.union([z.object({ refused: z.string() }), evolveRunSchema]);
export type EvolveReply = z.infer<typeof evolveReplySchema>;
