import { setTimeout as delay } from 'node:timers/promises';
import { classify, isWorthRetrying, type Ending } from '#contract/errors/outcome.js';
import { isSafeMethod, type WorkerPlan } from './load-plan.js';
import { tlsOptionsOf } from './load-target.js';
import { ClosedLoopRun } from './loop/closed-loop.js';
import { Hedges } from './loop/hedges.js';
import { OpenLoopRun } from './loop/open-loop.js';
import { Pacer } from './loop/pacer.js';
import { Retries } from './loop/retries.js';
import { Recorder } from './recorder.js';
import type { RequestLog } from './request-log.js';
import { describeFailure } from './request-outcome.js';
import { shareOut } from './schedule/request-mix.js';
import { ConnectionPool, type PoolEvents } from './wire/connection-pool.js';
import { RequestWriter } from './wire/request-writer.js';
import { ResponseReader, type ResponseHead } from './wire/response-reader.js';
import type { TimedRequest } from './wire/timed-request.js';

const sweepIntervalMs = 50;
/**
 * The connection limit for each user of a closed loop with hedging. A user sends one request at a time, but the slower
 * attempt of a hedged request is not cancelled, and keeps its connection while the user sends further requests.
 */
const maxConnectionsPerUser = 16;

/** Sends the requests of one worker's plan from this process. It begins as soon as it is constructed. */
export class LoadRun {
  readonly recorder: Recorder;
  private readonly pacer: Pacer;
  private readonly sweeper = setInterval(() => this.pool.sweep(), sweepIntervalMs);
  private readonly pool: ConnectionPool;
  private readonly run: OpenLoopRun | ClosedLoopRun;
  private readonly retries: Retries | undefined;
  private readonly hedges: Hedges | undefined;

  /** @param log receives the end of each request */
  constructor(
    private readonly plan: WorkerPlan,
    private readonly log?: Pick<RequestLog, 'answered' | 'lost'>,
  ) {
    this.pacer = new Pacer(plan.beginsAtEpochMs - performance.timeOrigin);
    this.recorder = new Recorder(plan.kinds, plan.durationMs, plan.retry?.key, plan.countsOnArrival);
    this.retries =
      plan.retry && new Retries(plan.retry, plan.seed, this.pacer, (one) => this.pool.submit(one));
    const readsDetails = plan.keepLog === true || plan.retry !== undefined;
    const writer = new RequestWriter(plan);
    const { host, port, otherPorts = [], loop, timeoutMs, sharesAddress = false } = plan;
    this.pool = new ConnectionPool(
      {
        host,
        ports: [port, ...otherPorts],
        limits: connectionLimits(plan),
        timeoutMs,
        sharesAddress,
        tls: tlsOptionsOf(plan),
        mayResend: ({ kind }) =>
          plan.resends !== false &&
          (plan.kinds[kind]?.recorded === undefined || isSafeMethod(plan.kinds[kind].method)),
        newReader: () => new ResponseReader(readsDetails, plan.groupHeader),
      },
      (request) => writer.render(request),
      this.newEvents(),
      () => this.pacer.now(),
    );
    const hedgeMs = plan.retry?.hedgeMs;
    if (hedgeMs !== undefined && this.retries !== undefined)
      this.hedges = new Hedges(hedgeMs, this.retries, this.pool, this.recorder, this.pacer);
    const onDue = (request: TimedRequest): void => {
      this.recorder.due(request);
      this.retries?.noteRequest(request);
    };
    this.run =
      loop.kind === 'open'
        ? new OpenLoopRun(plan, loop, this.pool, onDue, this.pacer)
        : new ClosedLoopRun(plan, loop, this.pool, onDue, this.pacer);
  }

  /** Resolves after the last response or timeout. */
  async finish(): Promise<void> {
    await delay(Math.max(0, this.plan.durationMs - this.pacer.now()));
    // Requests without a response end at their timeout, so this always completes.
    while (!this.run.isOver || this.pool.inFlight > 0 || (this.retries?.waiting ?? 0) > 0)
      await delay(sweepIntervalMs / 5);
    this.stop();
  }

  /** Closes all connections. Requests that are still in flight count neither as answered nor as failed. */
  stop(): void {
    clearInterval(this.sweeper);
    this.pacer.stop();
    this.pool.close();
  }

  private newEvents(): PoolEvents {
    return {
      onSent: (request) => {
        this.recorder.sent(request);
        this.hedges?.sent(request);
      },
      onRetry: (request) => this.recorder.retried(request),
      onOverLimit: (request) => this.recorder.overLimit(request),
      onAnswer: (attempt, head, doneMs) => {
        const request = this.hedges === undefined ? attempt : this.hedges.ended(attempt, head);
        if (request === undefined || this.repeat(request, head)) return;
        this.recorder.answered(request, head, doneMs);
        this.log?.answered(request, head, this.recorder.outcomeOf(request, head), doneMs);
        if (this.run instanceof OpenLoopRun) this.run.pump(doneMs);
        else this.run.answered(request, head);
      },
      onLoss: (attempt, kind) => {
        const request = this.hedges === undefined ? attempt : this.hedges.ended(attempt, kind);
        if (request === undefined || this.repeat(request, { loss: kind })) return;
        this.recorder.lost(request, kind);
        this.log?.lost(request, kind, this.recorder.outcomeOf(request, { loss: kind }), this.pacer.now());
        if (this.run instanceof ClosedLoopRun) this.run.lost(request);
      },
    };
  }

  /** @returns whether the client will make another attempt */
  private repeat(request: TimedRequest, end: Ending & Partial<ResponseHead>): boolean {
    if (this.retries === undefined) return false;
    const result = classify(end);
    const outcome = this.recorder.outcomeOfAttempt(request, end);
    if (outcome === 'success' || !isWorthRetrying(result)) return false;
    const { servedBy, orderId, retryAfterMs = 0 } = end;
    const failed = {
      reason: describeFailure(end),
      cause: result.cause,
      isUnknown: outcome === 'timeout',
      tookMs: this.pacer.now() - request.startMs,
      ...(servedBy && { servedBy }),
      ...(orderId && { orderId }),
    };
    const isRepeated = this.retries.repeat(request, failed, retryAfterMs);
    if (isRepeated) this.recorder.repeated(request, failed.reason);
    return isRepeated;
  }
}

function connectionLimits(plan: WorkerPlan): number[] {
  const { loop, workers } = plan;
  const limits = shareOut(plan, loop.connections / workers);
  const perUser = plan.retry?.hedgeMs === undefined ? 1 : maxConnectionsPerUser;
  return loop.kind === 'open' ? limits : limits.map(() => loop.connections * perUser);
}
