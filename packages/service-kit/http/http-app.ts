import type { Socket } from 'node:net';
import { NestFactory } from '@nestjs/core';
import type { DynamicModule } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { Problem } from '#contract/errors/problem.js';
import { isBuiltIn } from '#contract/service-names.js';
import { NestLogger, type Logger } from '../logging/logger.js';
import { AddedServiceAdapter, answerWithProblems, ProcessRoutesAdapter } from './added-service.js';
import { requireDeclaredRoutes } from './declared-routes.js';
import { acceptJsonBodies, bodyLimitBytes } from './json-body.js';
import { ProblemFilter, sendProblem } from './problem-filter.js';
import { RequestLife, type RequestLifeParts } from './request-life.js';
import { followStreams } from './streams.js';
import { validationPipe } from './validation.js';
import { withoutPromise } from './write-guard.js';

/**
 * Longer than nginx's timeout, so that this process never closes a connection on which nginx sends a request.
 */
const keepAliveMs = 75_000;

/** Time in which a request must arrive with its body. Node.js allows the same time for the headers alone. */
const arrivalTimeoutMs = 60_000;

interface HttpAppParts extends RequestLifeParts {
  readonly logger: Logger;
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
  parts: HttpAppParts,
  added?: AddedService,
): Promise<NestFastifyApplication> {
  const { config, logger, metrics } = parts;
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
    requestTimeout: arrivalTimeoutMs,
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
  if (isAdded) followStreams(fastify);
  new RequestLife(parts, problems).install(fastify);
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
  // A stalled client would never close its side.
  if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT') socket.destroySoon();
}
