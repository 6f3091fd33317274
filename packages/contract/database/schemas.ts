import { z } from 'zod';
import { failoverModes, synchronousModes } from '../choices.js';
import { faultLimits } from '../faults/fault.js';

const memberSchema = z
  .string()
  .regex(/^[a-z0-9-]{1,63}$/, 'must be the name of a server')
  .meta({ example: 'postgres-3' });

/** Query of the routes that concern one cluster. */
export const clusterQuerySchema = z.object({
  cluster: z
    .string()
    .regex(/^[a-z0-9_-]{1,63}$/, 'must be the name of a cluster')
    .optional(),
});

/** The launcher adds `by=launcher`, because only it may change a mode during a run of `evolve`. */
export const modeQuerySchema = clusterQuerySchema.extend({ by: z.literal('launcher').optional() });

export const maxLagMs = 600_000;

export const newFailoverSchema = z.strictObject({
  to: memberSchema.optional().meta({ description: 'Replica to promote; the most advanced one by default' }),
  force: z.boolean().optional().meta({
    description:
      'Promote even if that may lose acknowledged writes. The servers that do not respond set their data aside when they return.',
  }),
});

export const failoverSchema = z.object({
  epoch: z.int(),
  primary: z.string(),
  tookMs: z.int().meta({ description: 'Time until the new primary accepted writes' }),
});

const fact = (description: string, fallback: 'yes' | 'no' = 'no') =>
  z.enum(['yes', 'no']).default(fallback).meta({ description });
const count = (description: string) => z.coerce.number().int().min(0).default(0).meta({ description });

/** Report of a server that asks for its role. */
export const serverReportSchema = z.object({
  data: fact('Whether the server has data. If none has any, the primary may start empty.', 'yes'),
  state: z
    .enum(['running', 'stopped', 'crashed'])
    .optional()
    .meta({ description: 'State of PostgreSQL. Without it, the response has no action.' }),
  standby: fact('Whether its data is that of a replica'),
  first: fact('Whether PostgreSQL has not run in this container yet'),
  'ran-alone': fact('Whether its data has writes from a stage without replicas'),
  'clone-order': count('Number of the last clone order that it has executed'),
  'quick-deaths': count('Consecutive ends soon after a start'),
  'held-seconds': count('Time for which its start has been delayed'),
  others: count('Number of other members that run'),
});

export const modeSchema = z.strictObject({ mode: z.enum(failoverModes) });

export const synchronousSchema = z.strictObject({ synchronous: z.enum(synchronousModes) });

export const newLagSchema = z.strictObject({
  member: memberSchema.optional().meta({ description: 'Name of a replica; the last one by default' }),
  lagMs: z
    .int()
    .min(1)
    .max(maxLagMs)
    .meta({ description: 'Time by which the replica delays received changes' }),
  ttlMs: z.int().min(faultLimits.minTtlMs).max(faultLimits.maxTtlMs).meta({ description: 'Time to live' }),
});

export const lagSchema = z
  .object({
    id: z.string(),
    member: z.string(),
    lagMs: z.int(),
    ttlMs: z.int(),
    leftMs: z.int(),
  })
  .meta({ id: 'ReplicaLag' });

export const clusterSchema = z
  .object({
    name: z.string().default('').meta({ description: 'Empty if all databases share one cluster' }),
    epoch: z.int().meta({ description: 'Number of promotions, from 1' }),
    failover: z.string().meta({ description: 'Name of the active database failover, which has responded' }),
    primary: z.string().nullable().meta({ description: 'Null while no server accepts writes' }),
    phase: z.enum(['steady', 'failing-over', 'stuck']),
    mode: z.enum(failoverModes),
    synchronous: z.enum(synchronousModes),
    synchronousReplicas: z.int().meta({ description: 'Replicas that can confirm a write now' }),
    leaseLeftMs: z.int(),
    members: z.array(
      z.object({
        name: z.string(),
        role: z.enum(['primary', 'replica', 'old-primary', 'unreachable']),
        lsn: z.string().nullable(),
        lagBytes: z.int().nullable(),
        lagMs: z.int().nullable(),
        synchronous: z.boolean(),
        delayMs: z.int(),
        refusesConnections: z
          .boolean()
          .optional()
          .meta({ description: 'True if its open sessions respond, but it accepts no new connections' }),
        isEmpty: z
          .boolean()
          .optional()
          .meta({ description: 'True if its container reports that it has no data' }),
      }),
    ),
    lags: z.array(lagSchema),
    history: z
      .array(
        z.object({
          epoch: z.int(),
          primary: z.string(),
          beganAtLsn: z.string(),
          beganAt: z.string(),
          why: z.string(),
          tookMs: z.number(),
        }),
      )
      .meta({ description: 'Promotions from the latest' }),
    waiting: z
      .object({
        lostPrimary: z.string().meta({ description: 'Continues if it returns with its data' }),
        servers: z
          .array(z.string())
          .meta({ description: 'Without these, a promotion could lose acknowledged writes' }),
      })
      .optional()
      .meta({ description: 'Present while no server accepts writes, and no promotion is in progress' }),
    lossyFailovers: z
      .array(z.object({ epoch: z.int(), primary: z.string(), beganAt: z.string() }))
      .optional()
      .meta({ description: 'The failovers that may have lost acknowledged writes, from the latest' }),
  })
  .meta({ id: 'DatabaseCluster' });

export const clustersSchema = z.object({ clusters: z.array(clusterSchema) });
