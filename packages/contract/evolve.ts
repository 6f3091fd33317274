import { z } from 'zod';
import { evolveFailpoints, evolveMethods, evolvePhases } from '#protocols/evolve/phases.js';
import { failoverModes, synchronousModes } from './choices.js';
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
  /** Values of the chart for the stages ahead, from --values and --set. `sources` and `notices` are for messages. */
  own: z
    .strictObject({
      values: z.record(z.string(), z.unknown()),
      sources: z.array(z.string()).readonly(),
      notices: z.array(z.string()).readonly(),
    })
    .optional(),
  /** Time for which the shop was closed, if the command has started it again to continue an interrupted run. */
  restartMs: z.number().min(0).optional(),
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
  /** True if `detail` names something that holds the phase up. */
  isHeldUp: z.boolean().optional(),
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
  /** Messages for the user: one for each database or cluster that the step or its undo kept instead of deleting it. */
  kept: z.array(z.string()).optional(),
});
export type EvolveStepView = z.infer<typeof stepSchema>;

/** A time in which requests failed: `step` closed the shop, the shop made a `restart`, or a `database` server was down. */
const outageSchema = z.object({ cause: z.enum(['step', 'restart', 'database']), durationMs: z.number() });
export type EvolveOutage = z.infer<typeof outageSchema>;

/** The PostgreSQL servers of a stage, as reported by the running servers. */
const serversSchema = z.object({
  layout: z.enum(['shared', 'separate']),
  clusters: z.array(
    z.object({
      /** Empty if all databases share one cluster. */
      name: z.string(),
      /** The databases of the stage that exist on this cluster's primary. */
      databases: z.array(z.string()),
      /** The number of replicas that receive the primary's write-ahead log. */
      replicas: z.int(),
      synchronous: z.enum(synchronousModes),
      /** Absent without replicas. */
      failover: z.enum(failoverModes).optional(),
    }),
  ),
});
export type EvolveServers = z.infer<typeof serversSchema>;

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
  /** Values that a stage replaces, or that have no effect. */
  notices: z.array(z.string()).optional(),
  /** Tables, columns, indexes and other objects that a user has added. They stay in the former databases. */
  ownObjects: z.array(z.string()).optional(),
  outages: z.array(outageSchema).optional(),
  /** Requests that nginx has answered with 202, 429 or 5xx during the run, by status. Absent at stages without nginx. */
  failedRequests: z.record(z.string(), z.int()).optional(),
  /** Orders at the end: those of this run that a timeout has rejected, and all that are PENDING. */
  orders: z.object({ aborted: z.int(), pending: z.int() }).optional(),
  /** True if the shop could write to every database at the end of the run. `evolve` checks this with test orders. */
  canWrite: z.boolean().optional(),
  /**
   * The state of the PostgreSQL servers at the end of the run. The run fails if this state differs from the
   * configuration that the launcher has recorded for `stage`.
   */
  servers: serversSchema.optional(),
  /** The `tristate up` command that starts the shop again with the data of `stage`, after the shop was stopped. */
  upCommand: z.string().optional(),
  /** Lines that name the other stages with data, and the commands that open them. */
  otherData: z.array(z.string()).optional(),
  /** Checked after the last step. */
  invariants: verdictSchema.optional(),
  error: z.string().optional(),
});
export type EvolveRun = z.infer<typeof evolveRunSchema>;

/** A refusal is an expected outcome: its text names the way forward. */
const refusalSchema = z.object({
  refused: z.string(),
  /** The launcher is busy with work that soon ends by itself, so the client should repeat the request. */
  isTemporary: z.boolean().optional(),
});
export type Refusal = z.infer<typeof refusalSchema>;

export const evolveReplySchema = z.union([refusalSchema, evolveRunSchema]);
export type EvolveReply = z.infer<typeof evolveReplySchema>;

/** Body of `DELETE /old-databases` at the launcher. */
export const deleteOldRequestSchema = z
  .strictObject({
    discardsOwnObjects: z.boolean().optional(),
    /** Databases and clusters to rename. If this field is set, the request deletes nothing. */
    setAside: z.array(z.string()).min(1).optional(),
  })
  .nullish();
export type DeleteOldRequest = z.infer<typeof deleteOldRequestSchema>;

export const deleteOldReplySchema = z.union([
  refusalSchema,
  z.object({
    deleted: z.array(z.string()),
    /** The user's own objects that were deleted too. */
    ownObjects: z.array(z.string()).optional(),
    /** Messages for the user: one for each database or cluster that was kept, with the reason or with its new name. */
    kept: z.array(z.string()).optional(),
    /** Lines that name the other stages with data, each with the command that starts the shop with that data. */
    otherData: z.array(z.string()).optional(),
  }),
]);
export type DeleteOldReply = z.infer<typeof deleteOldReplySchema>;

/** The detail of a phase begins with this while it is held up. */
export const waitingPrefix = 'waiting for ';
