import type { Socket } from 'node:net';
import { NestFactory } from '@nestjs/core';
import type { DynamicModule } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Sessions } from '#database/consistency/sessions.js';
import type { ProcessConfig } from '../config/process-config.js';
import { Problem } from '#contract/errors/problem.js';
import { isBuiltIn } from '#contract/service-names.js';
import { requestFaults } from '../disturbances/request-faults.js';
import { acceptCorrelationId, runInScope } from '../logging/correlation.js';
import { NestLogger, type Logger } from '../logging/logger.js';
import type { Metrics } from '../metrics/metrics.js';
import type { Admission } from '../overload/admission.js';
import type { ContextDatabases } from '#database/contexts/context-databases.js';
import { AddedServiceAdapter, answerWithProblems, ProcessRoutesAdapter } from './added-service.js';
import { admitRequests } from './admission-hooks.js';
import { workTally } from '../traffic/work-tally.js';
import { countRequests, countWork } from './count-requests.js';
import { countCustomerResults } from './customer-results.js';
import { requireDeclaredRoutes } from './declared-routes.js';
import { disturbRequest, isWorkForCustomers } from './disturb-request.js';
import type { Gate } from './gate.js';
import { acceptJsonBodies, bodyLimitBytes } from './json-body.js';
import { codeOfReply, ProblemFilter, sendProblem, shedReplies } from './problem-filter.js';
import { beginRequestReads, followRequestReads } from './reading-hooks.js';
import { validationPipe } from './validation.js';
import { guardWrites, withoutPromise } from './write-guard.js';
import { startRequestSpan } from './request-span.js';
import { followStreams } from './streams.js';

/**
 * Longer than nginx's timeout, so that this process never closes a connection on which nginx sends a request.
 */
const keepAliveMs = 75_000;

interface HttpAppParts {
  readonly config: ProcessConfig;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly databases: ContextDatabases | undefined;
  readonly sessions: Sessions;
  readonly admission: Admission;
  readonly gate: Gate;
}

/** A service with global enhancers or middleware of its own. */
interface AddedService {
  /** The module with the routes of the process, such as /healthz, which the service must not affect. */
  readonly processRoutes: DynamicModule;
  readonly configure: ((app: NestFastifyApplication) => unknown) | undefined;
}

/** The HTTP server of a process: Nest on Fastify, with problem details, correlation ids and metrics. */
export async function createHttpApp(
  module: DynamicModule,
  { config, logger, metrics, databases, sessions, admission, gate }: HttpAppParts,
  added?: AddedService,
): Promise<NestFastifyApplication> {
  const isAdded = !isBuiltIn(config.service);
  const problems = new ProblemFilter(
    logger,
    (code) => metrics.problems.inc({ code }),
    isAdded ? withoutPromise : undefined,
  );
  const adapter = new (added === undefined ? FastifyAdapter : AddedServiceAdapter)({
    bodyLimit: bodyLimitBytes,
    // No built-in module has middleware, and its hook would run for every request.
    skipMiddie: added === undefined,
    // nginx names the client as the last address of X-Forwarded-For.
    trustProxy: isAdded && ((_address: string, hop: number) => hop === 0),
    keepAliveTimeout: keepAliveMs,
    forceCloseConnections: 'idle',
    routerOptions: { maxParamLength: 200 },
    // Fastify handles these errors before any route or filter of Nest.
    frameworkErrors: (error: Error, _request: FastifyRequest, reply: FastifyReply) => {
      sendProblem(reply, problems.toProblem(error));
    },
    clientErrorHandler: answerBrokenRequest,
  });
  const fastify: FastifyInstance = adapter.getInstance<FastifyInstance>();
  requireDeclaredRoutes(fastify, config);
  gate.guard(fastify);
  if (isAdded) followStreams(fastify);
  const endEvent = isAdded ? 'settled' : 'close';
  countRequests(fastify, metrics.traffic, endEvent);
  countCustomerResults(fastify, metrics, endEvent);
  observeRequests(fastify, config, metrics, problems, (request, reply) =>
    beginRequestReads(request, reply, sessions, problems),
  );
  admitRequests(fastify, admission, metrics, endEvent);
  followRequestReads(fastify, sessions, databases);
  if (databases !== undefined) guardWrites(fastify, databases, metrics);
  acceptJsonBodies(fastify);
  if (added !== undefined && adapter instanceof AddedServiceAdapter) {
    const processApp = await createNestApp(added.processRoutes, new ProcessRoutesAdapter(fastify), logger);
    await adapter.exempt(() => processApp.useGlobalFilters(problems).init());
  }
  const app = await createNestApp(module, adapter, logger);
  await added?.configure?.(app);
  app.useGlobalFilters(added === undefined ? problems : answerWithProblems(problems));
  return app;
}

async function createNestApp(
  module: DynamicModule,
  adapter: FastifyAdapter,
  logger: Logger,
): Promise<NestFastifyApplication> {
  const options = { logger: new NestLogger(logger), bodyParser: false, abortOnError: false };
  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, options);
  app.useGlobalPipes(validationPipe());
  return app;
}

/** Sets the scope of each request and the header X-Served-By, and measures the request. */
function observeRequests(
  fastify: FastifyInstance,
  config: ProcessConfig,
  metrics: Metrics,
  problems: ProblemFilter,
  begin: (request: FastifyRequest, reply: FastifyReply) => 'refused' | undefined,
): void {
  fastify.addHook('onRequest', (request, reply, next) => {
    const { 'x-correlation-id': offered, traceparent } = request.headers;
    const correlationId = acceptCorrelationId(offered?.toString(), traceparent?.toString());
    const span = startRequestSpan(request, reply, correlationId);
    void reply.header('X-Served-By', config.name).header('X-Correlation-Id', correlationId);
    // Only services with users have the key that verifies this header.
    if (config.secrets.sessionKey === undefined) delete request.headers['x-session'];
    if (begin(request, reply) === 'refused') return;
    const { requestReads } = request;
    runInScope(
      requestReads === undefined ? { correlationId, span } : { correlationId, span, requestReads },
      requestFaults.isActive ? () => void disturbRequest(request, reply, problems, next) : next,
    );
  });
  fastify.addHook('onResponse', (request, reply, next) => {
    const labels = {
      method: request.method,
      route: request.routeOptions.url ?? 'unmatched',
      status: String(reply.statusCode),
    };
    metrics.httpServer.observe(labels, reply.elapsedTime / 1000);
    if (isWorkForCustomers(request)) workTally.countStatus(reply.statusCode, codeOfReply.get(reply));
    if (!shedReplies.has(reply)) countWork(request, reply, metrics.traffic);
    next();
  });
}

/** Answers requests that are not valid HTTP in the usual format. */
function answerBrokenRequest(error: NodeJS.ErrnoException, socket: Socket): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const body = JSON.stringify(new Problem('bad-request').toDetails());
  socket.end(
    [
      'HTTP/1.1 400 Bad Request',
      'Content-Type: application/problem+json; charset=utf-8',
      `Content-Length: ${Buffer.byteLength(body)}`,
      'Connection: close',
      '',
      body,
    ].join('\r\n'),
  );
}
