import { z } from 'zod';
import { detectorNames } from '#protocols/failure-detector/detector.js';
import { memberStates } from '#protocols/failure-detector/member-view.js';
import { sheddingStates, type View } from './view.js';

const memberSchema = z.object({
  name: z.string(),
  service: z.string(),
  httpAddress: z.string(),
  /** Empty without a gRPC server. */
  grpcAddress: z.string(),
  /** Empty without a server of the RPC. */
  rpcAddress: z.string(),
  state: z.enum(memberStates),
  draining: z.boolean(),
  weight: z.number(),
  /** 0 to 1: share of the weight during the slow start. */
  slowStartShare: z.number(),
  overloaded: z.boolean(),
  ejected: z.boolean().optional(),
  canaryPercent: z
    .number()
    .optional()
    .meta({ description: 'Only of a canary: share of all canaries of its service' }),
});

/** The part of the response that followers of the view need. The rest is ignored. */
export const viewSchema = z.object({
  epoch: z.number(),
  version: z.number(),
  /** False while a new control plane waits for the first heartbeat of each member. */
  settled: z.boolean(),
  detector: z.enum(detectorNames),
  balancing: z.object({ frontDoor: z.string(), grpc: z.string(), adaptive: z.boolean() }),
  shedding: z.enum(sheddingStates),
  members: z.array(memberSchema),
}) satisfies z.ZodType<View>;

const listedMemberSchema = memberSchema.extend({
  /** Time since the last change of the state. */
  sinceMs: z.number(),
  phi: z.number(),
  missedBeats: z.number(),
  /** 0 to 1: used share of a core. */
  load: z.number(),
  inFlight: z.number(),
  eventLoopLagMs: z.number(),
  version: z.string(),
  /** Increases with each start of the process. */
  incarnation: z.number(),
  /** Result of each detector: whether it suspects the process. */
  detectors: z.object({ periodic: z.boolean(), phi: z.boolean() }),
});

/** Response of `GET /control/members`. */
export const listedMembersSchema = viewSchema.extend({
  balancing: viewSchema.shape.balancing.extend({ eject: z.boolean().optional() }),
  members: z.array(listedMemberSchema),
});

export type ListedMembers = z.infer<typeof listedMembersSchema>;
export type ListedMember = z.infer<typeof listedMemberSchema>;
