import { z } from 'zod';
import { RetryBudget } from '#protocols/balancing/retry-budget.js';
import { problemSchema } from '#contract/errors/problem-schema.js';
import type { ServiceName } from '#contract/service-names.js';
import { formatRequirement } from '#database/consistency/consistency-requirement.js';
import type { RequestReads } from '#database/consistency/request-reads.js';
import type { Callees } from '../balancing/callees.js';
import { Balancer } from '../balancing/balancer.js';
import { currentScope } from '../logging/correlation.js';
import { startTimer, type Metrics } from '../metrics/metrics.js';
import { outcomeOfStatus, type CallOutcome } from '../traffic/traffic.js';
import { hasAnswered, send, type Attempt, type RestRequest } from './send.js';
import { traceCall } from '../spans/tracer.js';

/** Outcome of a call between two services. A timeout is not a failure: the callee may have done the work. */
export type RestResult<Reply> =
  | { outcome: 'success'; reply: Reply }
  /** No connection was possible. */
  | { outcome: 'failure' }
  /**
   * No response by the deadline, a connection that broke during the call, or a response without an outcome.
   */
  | { outcome: 'timeout' };

export interface RestCall<Reply> extends RestRequest {
  /** Name of the call, as a label in the metrics. */
  readonly name: string;
  readonly service: ServiceName;
  /** Subject of the call, for `consistent-hash`. */
  readonly key: string;
  /** Epoch milliseconds. */
  readonly deadlineAtMs: number;
  readonly reply: z.ZodType<Reply>;
}

/** A silent instance leaves half of the time for another one. */
const firstTryShare = 0.5;
const warmUpTimeoutMs = 2_000;

/**
 * Calls the other services over REST. All calls are idempotent. After a call without a response, the client
 * retries on another instance, within its retry budget.
 */
export class RestClients {
  private readonly budget = new RetryBudget();
  private readonly balancer: Balancer;

  constructor(
    private readonly serviceKey: string,
    private readonly metrics: Metrics,
    private readonly callees: Callees,
    self: string,
  ) {
    this.balancer = new Balancer(callees, self, metrics);
  }

  async call<Reply>(call: RestCall<Reply>): Promise<RestResult<Reply>> {
    const elapsed = startTimer();
    const result = await traceCall('rest', call.name, () => this.try(call));
    this.metrics.restClient.observe({ call: call.name, outcome: result.outcome }, elapsed());
    return result;
  }

  /** Connects to each instance. The first `fetch` of a process also loads and compiles its HTTP client. */
  async warmUp(services: readonly ServiceName[]): Promise<void> {
    const probe = { method: 'GET', path: '/healthz' } as const;
    for (const address of services.flatMap((service) => this.callees.addresses(service)))
      await send(address, probe, { headers: {}, endsAtMs: Date.now() + warmUpTimeoutMs });
  }

  private async try<Reply>(call: RestCall<Reply>): Promise<RestResult<Reply>> {
    const nowMs = Date.now();
    const { deadlineAtMs } = call;
    this.budget.earn();
    const share = this.budget.isSpent ? 1 : firstTryShare;
    const first = await this.attempt(call, nowMs + (deadlineAtMs - nowMs) * share, undefined);
    if (hasAnswered(first) || !this.mayRetry(call)) return resultOf(call.reply, [first]);
    return resultOf(call.reply, [first, await this.attempt(call, deadlineAtMs, first.address)]);
  }

  private mayRetry({ name, deadlineAtMs }: RestCall<unknown>): boolean {
    if (Date.now() >= deadlineAtMs) return false;
    const granted = this.budget.spend();
    this.metrics.restRetries.inc({ call: name, budget: granted ? 'granted' : 'spent' });
    return granted;
  }

  private async attempt(
    call: RestCall<unknown>,
    endsAtMs: number,
    avoided: string | undefined,
  ): Promise<Attempt> {
    const chosen = this.balancer.begin(call.service, call.key, avoided);
    if (chosen === undefined) return { end: 'unreached', address: '' };
    const { address } = chosen;
    const attempt = await send(address, call, { headers: this.headers(call), endsAtMs });
    chosen.end(hasAnswered(attempt) ? 'answered' : 'silent');
    this.metrics.traffic.countCall(address, outcomeOf(attempt));
    if (attempt.session !== undefined) currentScope()?.requestReads?.merge(attempt.session);
    return attempt;
  }

  /** Headers with the caller and the request that it works for. A read also has its consistency level. */
  private headers({ method }: RestRequest): Record<string, string> {
    const scope = currentScope();
    return {
      Authorization: `Bearer ${this.serviceKey}`,
      ...(scope === undefined ? {} : { 'X-Correlation-Id': scope.correlationId }),
      ...(scope?.span?.headers() as Record<string, string> | undefined),
      ...(method === 'GET' && scope?.requestReads !== undefined ? consistencyOf(scope.requestReads) : {}),
    };
  }
}

function consistencyOf(requestReads: RequestReads): Record<string, string> {
  return {
    'X-Consistency': formatRequirement(requestReads.requirement),
    ...(requestReads.keepsSession ? { 'X-Session': requestReads.token() } : {}),
  };
}

/** A participant rejects its branch with status 200, and `outcome` in the body. */
const refusalSchema = z.object({ outcome: z.literal('refused') });

function outcomeOf(attempt: Attempt): CallOutcome {
  if (attempt.end === 'unanswered') return 'timeout';
  if (attempt.end === 'unreached' || refusalSchema.safeParse(attempt.body).success) return 'failure';
  const problem = attempt.status < 400 ? undefined : problemSchema.safeParse(attempt.body).data;
  return outcomeOfStatus(attempt.status, problem?.code);
}

function resultOf<Reply>(schema: z.ZodType<Reply>, attempts: readonly Attempt[]): RestResult<Reply> {
  if (attempts.every(({ end }) => end === 'unreached')) return { outcome: 'failure' };
  const last = attempts.at(-1);
  if (last?.end !== 'answered' || last.status >= 300) return { outcome: 'timeout' };
  const parsed = schema.safeParse(last.body);
  return parsed.success ? { outcome: 'success', reply: parsed.data } : { outcome: 'timeout' };
}
