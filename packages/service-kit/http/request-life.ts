// The life of an HTTP request around its controller, from top to bottom.
import { Injectable, Optional } from '@nestjs/common';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { Problem } from '#contract/errors/problem.js';
import { Sessions } from '#database/consistency/sessions.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Secrets } from '../config/read-secrets.js';
import { requestFaults } from '../disturbances/request-faults.js';
import { acceptCorrelationId, runInScope, type RequestScope } from '../logging/correlation.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission } from '../overload/admission.js';
import { admitRequest } from './admission-hooks.js';
import { awaitBody } from './await-body.js';
import { countAnswer, countOutcome } from './count-requests.js';
import { countCustomerResult, startCustomerResults } from './customer-results.js';
import { disturbRequest } from './disturb-request.js';
import { Gate } from './gate.js';
import { awaitEarlierResponses } from './pipelining.js';
import { takeAdminToken } from './principal.js';
import { ProblemFilter, sendProblem } from './problem-filter.js';
import { addReadHeaders, beginRequestReads, checkSession } from './reading-hooks.js';
import { startRequestSpan } from './request-span.js';
import { endEvent, followEnd, isAnswered } from './streams.js';
import { admitWrite } from './write-guard.js';

type Next = (error?: Error) => void;

const overloaded = new Problem('overloaded', undefined, { retryAfterMs: 1_000 });

/** Each step either calls the next step, or sends a problem and returns. */
@Injectable()
export class RequestLife {
  constructor(
    private readonly config: InstanceConfig,
    private readonly problems: ProblemFilter,
    private readonly gate: Gate,
    private readonly secrets: Secrets,
    private readonly sessions: Sessions,
    readonly metrics: Metrics,
    readonly admission: Admission,
    @Optional() private readonly databases?: ContextDatabases,
  ) {}

  install(fastify: FastifyInstance): void {
    const { admission, metrics, sessions, databases } = this;
    startCustomerResults(metrics);
    fastify.server.on('connection', () => admission.noteConnection());
    fastify.addHook('onRequest', (request, reply, next) => this.arrive(request, reply, next));
    fastify.addHook('onSend', addReadHeaders(sessions, databases));
  }

  /**
   * 1. The request waits for the earlier responses on its connection, for its body, and for the pace of a costly route.
   * Then it waits at the gate, which is closed only during the pause of `evolve` or `backup`. This time counts against no
   * deadline and no limit of the process, so a client that stalls holds no place and keeps no pause waiting.
   */
  private arrive(request: FastifyRequest, reply: FastifyReply, next: Next): void {
    const passGate = (isRejected: boolean): void => {
      // If the caller has left, no event would end the request.
      if (request.raw.socket.destroyed) return;
      this.gate.pass(request, reply, () => this.begin(request, reply, isRejected, next));
    };
    const awaitPace = (): void => {
      const turn = request.routeOptions.config.pace?.takeTurn(performance.now());
      if (turn === undefined || turn.waitMs === 0) passGate(false);
      else setTimeout(passGate, turn.waitMs, turn.isRejected);
    };
    awaitEarlierResponses(reply.raw, () => awaitBody(request.raw, awaitPace));
  }

  /** 2. It gets its correlation id, its span and its consistency level, which all code finds in the scope. */
  private begin(request: FastifyRequest, reply: FastifyReply, isRejected: boolean, next: Next): void {
    const { config, secrets, sessions } = this;
    const { headers } = request;
    this.countAtEnd(request, reply);
    const offeredId = headers['x-correlation-id']?.toString();
    const correlationId = acceptCorrelationId(offeredId, headers['traceparent']?.toString());
    const span = startRequestSpan(request, reply, correlationId);
    void reply.header('X-Served-By', config.name).header('X-Correlation-Id', correlationId);
    if (isRejected) return sendProblem(reply, this.problems.toProblem(overloaded));
    // Only services with users have the key that verifies this header.
    if (secrets.sessionKey === undefined) delete headers['x-session'];
    if (beginRequestReads(request, reply, sessions, this.problems) === 'refused') return;
    const { requestReads } = request;
    const isOfOperator = takeAdminToken(request, secrets.adminTokenHash);
    const scope =
      requestReads === undefined
        ? { correlationId, span, isOfOperator }
        : { correlationId, span, isOfOperator, requestReads };
    // 3. It waits for its turn, and is rejected before any effect if the response would be late.
    const admit = (): void =>
      admitRequest(request, reply, this, () => this.start(request, reply, scope, next));
    // An operator may have made this instance slow or failing.
    if (requestFaults.isActive)
      void runInScope(scope, () => disturbRequest(request, reply, this.problems, admit));
    else admit();
  }

  /** 4. It is also rejected before any effect if its session is lost, or it cannot write. */
  private start(request: FastifyRequest, reply: FastifyReply, scope: RequestScope, next: Next): void {
    const { metrics, sessions, databases } = this;
    const proceed = (error?: Error): void => {
      if (error !== undefined) next(error);
      else if (databases === undefined || admitWrite(request, reply, databases, metrics)) next();
    };
    try {
      runInScope(scope, () => checkSession(request, sessions, proceed));
    } catch (error) {
      next(error as Error);
    }
  }

  // 5. Fastify parses the body, and Nest runs the guards, the validation and the controller.
  // 6. `addReadHeaders` adds the source of the data and the new session token to the response.

  /** 7. It is counted when its response is complete, or its caller has left. Step 2 registers this listener. */
  private countAtEnd(request: FastifyRequest, reply: FastifyReply): void {
    const { metrics } = this;
    const beganAtMs = performance.now();
    const endCustomerRequest = request.url.startsWith('/api/') ? metrics.traffic.beginRequest() : undefined;
    followEnd(reply.raw);
    reply.raw.once(endEvent, () => {
      const tookMs = performance.now() - beganAtMs;
      const hasAnswer = isAnswered(reply.raw);
      if (hasAnswer) countAnswer(request, reply, metrics, tookMs);
      if (endCustomerRequest === undefined) return;
      if (hasAnswer) metrics.traffic.countResult?.(request, reply, tookMs);
      countOutcome(reply, metrics.traffic, endCustomerRequest);
      countCustomerResult(reply, metrics, tookMs);
    });
  }
}
