import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { RequestMethod } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { Problem } from '#contract/errors/problem.js';
import { acceptJsonBodies, bodyLimitBytes } from './json-body.js';
import { sendProblem, serviceReplies, type ProblemFilter } from './problem-filter.js';
import { followStreams } from './streams.js';

/** Longer than nginx's timeout, so that this process never closes a connection on which nginx sends a request. */
const keepAliveMs = 75_000;

/** Time in which a request must arrive with its body. Node.js allows the same time for the headers alone. */
const arrivalTimeoutMs = 60_000;

type Middleware = (request: IncomingMessage, response: ServerResponse, next: () => void) => unknown;

/** Nest's Fastify adapter with the settings for a service behind the shop's nginx. Pass it to `NestFactory.create`. */
export class ServiceAdapter extends FastifyAdapter {
  private problems: ProblemFilter | undefined;
  private hasMiddleware = false;

  constructor() {
    const streams = followStreams();
    super({
      http: { ServerResponse: streams.Response },
      bodyLimit: bodyLimitBytes,
      // nginx names the client as the last address of X-Forwarded-For.
      trustProxy: (_address: string, hop: number) => hop === 0,
      keepAliveTimeout: keepAliveMs,
      requestTimeout: arrivalTimeoutMs,
      forceCloseConnections: 'idle',
      routerOptions: { maxParamLength: 200 },
      // Fastify handles these errors before any route or filter of Nest.
      frameworkErrors: (error: Error, _request: FastifyRequest, reply: FastifyReply) =>
        sendProblem(reply, this.problems?.toProblem(error) ?? new Problem('bad-request')),
      clientErrorHandler: answerBrokenRequest,
    });
    acceptJsonBodies(this.getInstance<FastifyInstance>().addHook('preClose', streams.endAll));
  }

  answerErrorsWith(problems: ProblemFilter): FastifyInstance {
    this.problems = problems;
    return this.getInstance<FastifyInstance>();
  }

  /** `acceptJsonBodies` has the parsers. */
  override registerParserMiddleware(): void {}

  /** Nest would add the hook that runs middleware in any case, and every request would pay for it. */
  override async init(): Promise<void> {
    if (this.hasMiddleware) await super.init();
  }

  override async createMiddlewareFactory(
    method: RequestMethod,
  ): ReturnType<FastifyAdapter['createMiddlewareFactory']> {
    this.expectMiddleware();
    const add = await super.createMiddlewareFactory(method);
    return (path, middleware): unknown => add(path, onlyForService(middleware as Middleware));
  }

  override use(...args: (string | Middleware)[]): unknown {
    this.expectMiddleware();
    return super.use(...args.map((one) => (typeof one === 'function' ? onlyForService(one) : one)));
  }

  private expectMiddleware(): void {
    if (this.hasMiddleware) return;
    this.hasMiddleware = true;
    this.instance.addHook('onRequest', (request, reply, next) => {
      if (request.routeOptions.config.isOfProcess !== true) serviceReplies.set(reply.raw, reply);
      next();
    });
  }
}

function onlyForService(middleware: Middleware): Middleware {
  return (request, response, next) =>
    serviceReplies.has(response) ? middleware(request, response, next) : next();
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
