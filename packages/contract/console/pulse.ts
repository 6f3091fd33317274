import { z } from 'zod';
import { failFields, listedDisturbanceSchema, slowFields } from '../faults/disturbance.js';
import { resultsSchema } from './availability-results.js';

/** Numbers of calls by outcome. A rejection is a failure: it shows that nothing was done. */
export interface Counts {
  readonly success: number;
  readonly failure: number;
  readonly timeout: number;
}

const countSchema = z.int().min(0);
/** Successes, failures and timeouts. Without names, since a process can call a dozen others. */
const countsSchema = z.tuple([countSchema, countSchema, countSchema]);

/** `silent`: no response, and no sign that the process has ended. The three states have the marks of the outcomes. */
export const nodeStates = ['responding', 'down', 'silent'] as const;
export type NodeState = (typeof nodeStates)[number];

/** State of a primary's lease. A process sends writes to a primary only while the lease is `valid`. */
export const leaseStates = ['valid', 'expired'] as const;
export type LeaseState = (typeof leaseStates)[number];

/** The work of a process for customers: requests of the public API, and branches of transactions. */
const workSchema = z.object({
  requests: countSchema,
  /** Requests that ended with an error of the process. Rejections and shed load do not count. */
  failures: countSchema,
  /** Requests that placed an order, or executed or refused a branch of an order. */
  orders: countSchema,
  /** Sum of the durations of all requests. */
  durationMs: z.number(),
  /** The part of `durationMs` that belongs to `orders`. Version 0.10.0 does not report it. */
  orderDurationMs: z.number().optional(),
});
export type Work = z.infer<typeof workSchema>;

/** The part of a service's declaration that tells which requests depend on the service. */
const dependenciesSchema = z.object({
  routes: z.array(z.string()).readonly().optional(),
  calls: z.array(z.string()).readonly().optional(),
  orderBranch: z.string().optional(),
});

/**
 * Response of `GET /pulse`, which every process of the shop serves. All counters begin at the start of the
 * process, so that a lost response loses no data.
 */
export const pulseSchema = z.object({
  name: z.string(),
  /** The software version, which the process also sends in its heartbeats. */
  version: z.string().optional(),
  /** Set only for a canary: the percentage of its service's requests that all canaries get together. */
  canaryPercent: z.number().optional(),
  /** Start time of the process. Another value means that all counters have begun anew. */
  startedAtMs: z.int(),
  /** Its wall clock, in epoch milliseconds. */
  clockMs: z.int().optional(),
  /** CPU time. */
  cpuMs: z.number(),
  /** Requests of the public API in flight. */
  inFlight: countSchema,
  /** Ended requests of the public API. */
  requests: countsSchema,
  /** The timeouts in `requests` whose caller left before the response. Absent while there is none. */
  abandoned: countSchema.optional(),
  /** Sum of the durations of the ended requests. */
  requestsMs: z.number(),
  /** The `Latencies` of the requests that were answered with a status below 500. */
  latencies: z.object({ counts: z.array(countSchema), sumMs: z.number() }),
  /** Calls and messages of other services, over gRPC or the RPC. */
  incomingCalls: z.object({ inFlight: countSchema, ended: countSchema }),
  work: workSchema,
  /** Ended probes of the store or of Redis. A reading of the pulse starts a probe. Absent if the process probes no server. */
  probes: countSchema.optional(),
  /** The latest results of orders, pages and log-ins. Set only by a process that serves such requests. */
  results: resultsSchema.optional(),
  /** The declarations of all services. Set together with `results`. */
  declarations: z.record(z.string(), dependenciesSchema).optional(),
  /** For each service whose module this process contains, the PostgreSQL cluster of each of its shards. */
  clusters: z.record(z.string(), z.array(z.string())).optional(),
  /**
   * Calls of this process for requests, by the name or address of the process or server that was called.
   * Heartbeats, polls and the calls of the console are not included.
   */
  calls: z.record(z.string(), countsSchema),
  /** Redis, and the members of the PostgreSQL cluster and of the store, if this process observes them. */
  servers: z.record(z.string(), z.enum(nodeStates)),
  /**
   * For each PostgreSQL server that claims to be a primary, whether this process considers its lease valid or expired.
   * Absent if there is no such server.
   */
  leases: z.record(z.string(), z.enum(leaseStates)).optional(),
  /** The reason for which this process refuses writes, by the name of the cluster. Absent while it refuses none. */
  refusals: z.record(z.string(), z.enum(['no-primary', 'no-synchronous-replica'])).optional(),
  /** Set while this process reports an overload. */
  overloaded: z.literal(true).optional(),
  /** Reads from the cache: hits and misses. */
  cacheReads: z.tuple([countSchema, countSchema]).optional(),
  /** Term of an active coordinator. */
  term: z.int().optional(),
  /** Leader of the store, if this process observes it. */
  storeLeader: z.string().optional(),
  /** Active faults `slow` and `fail`; absent without one. */
  disturbances: z.array(listedDisturbanceSchema).optional(),
});
export type Pulse = z.infer<typeof pulseSchema>;

/** Correlation id of requests with which the console observes the shop. Calls for them are not counted. */
export const observerCorrelationId = 'console';

export const maxSelfPauseMs = 60_000;

/** Body of `POST /self`: the process acts on itself. */
export const selfActionSchema = z.discriminatedUnion('act', [
  z.strictObject({ act: z.literal('kill') }),
  z.strictObject({ act: z.literal('restart') }),
  z.strictObject({ act: z.literal('pause'), forMs: z.int().min(1).max(maxSelfPauseMs) }),
  z.strictObject({ act: z.literal('slow'), ...slowFields }),
  z.strictObject({ act: z.literal('fail'), ...failFields }),
  /** Ends one `slow` or `fail`, or without an id all. */
  z.strictObject({ act: z.literal('heal'), id: z.uuid().optional() }),
]);
export type SelfAction = Readonly<z.infer<typeof selfActionSchema>>;
export type RequestAction = Extract<SelfAction, { readonly act: 'slow' | 'fail' }>;

/** Response of `POST /self`. `act` repeats the name of the requested action. */
export const selfReplySchema = z.object({
  act: z.string(),
  id: z.string().optional().meta({ description: 'slow and fail: names the fault for `heal`' }),
  requests: z
    .int()
    .optional()
    .meta({ description: 'heal: requests that were hit; absent for an unknown id' }),
});
export type SelfReply = z.infer<typeof selfReplySchema>;

/**
 * Returns the timeout for a `POST /self` request. Healing one fault gets extra time, because the process may be paused
 * and can respond only after the pause. The caller needs that response for the number of requests that the fault has hit.
 */
export function selfTimeoutMs(action: SelfAction): number {
  return 3_000 + (action.act === 'heal' && action.id !== undefined ? maxSelfPauseMs : 0);
}
