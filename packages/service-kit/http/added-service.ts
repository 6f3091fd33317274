import type { IncomingMessage, ServerResponse } from 'node:http';
import { Catch, type ExceptionFilter, type RequestMethod } from '@nestjs/common';
import { BaseExceptionFilter } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyInstance } from 'fastify';
import { Problem } from '#contract/errors/problem.js';
import { serviceReplies, type ProblemFilter } from './problem-filter.js';

type Middleware = (request: IncomingMessage, response: ServerResponse, next: () => void) => unknown;

/**
 * Adds the routes of a second Nest application to a server that another application owns. The routes of the process,
 * such as /healthz, are such an application, so the global guards, pipes, interceptors, filters and prefix of an added
 * service do not apply to them.
 */
export class ProcessRoutesAdapter extends FastifyAdapter {
  override async init(): Promise<void> {}

  override setErrorHandler(): FastifyInstance {
    return this.getInstance();
  }

  override setNotFoundHandler(): FastifyInstance {
    return this.getInstance();
  }
}

/** Runs the middleware of an added service for all requests, except on the routes of the process. */
export class AddedServiceAdapter extends FastifyAdapter {
  /**
   * Call this before `NestFactory.create`, which adds the hook that runs middleware.
   *
   * @param addRoutes adds the routes of the process, which all middleware then skips
   */
  async exempt(addRoutes: () => Promise<unknown>): Promise<void> {
    const urls: (string | undefined)[] = [];
    this.instance.addHook('onRoute', ({ url }) => void urls.push(url));
    await addRoutes();
    const exempt = new Set(urls);
    this.instance.addHook('onRequest', (request, reply, next) => {
      if (!exempt.has(request.routeOptions.url)) serviceReplies.set(reply.raw, reply);
      next();
    });
  }

  override async createMiddlewareFactory(
    method: RequestMethod,
  ): ReturnType<FastifyAdapter['createMiddlewareFactory']> {
    const add = await super.createMiddlewareFactory(method);
    return (path, middleware): unknown => add(path, onlyForService(middleware as Middleware));
  }

  override use(...args: (string | Middleware)[]): unknown {
    return super.use(...args.map((one) => (typeof one === 'function' ? onlyForService(one) : one)));
  }
}

function onlyForService(middleware: Middleware): Middleware {
  return (request, response, next) =>
    serviceReplies.has(response) ? middleware(request, response, next) : next();
}

/**
 * Makes problem details the default response of Nest in this process. Nest calls `BaseExceptionFilter` if no filter
 * matches, and so does a filter that extends it. It would answer a `Problem` with 500, and Nest has no option to replace it.
 *
 * @returns a filter for `Problem` alone. As the last global filter, it precedes the service's filters.
 */
export function answerWithProblems(problems: ProblemFilter): ExceptionFilter {
  BaseExceptionFilter.prototype.catch = (error, host) => problems.catch(error, host);
  return new OnlyProblems();
}

@Catch(Problem)
class OnlyProblems extends BaseExceptionFilter {}
