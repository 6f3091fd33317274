import {
  Catch,
  HttpException,
  NotFoundException,
  type ArgumentsHost,
  type ExceptionFilter,
} from '@nestjs/common';
import { BaseExceptionFilter } from '@nestjs/core';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { classify, type Classification } from '#contract/errors/outcome.js';
import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { Logger } from '../logging/logger.js';
import { codeOfStatus, fromHttpException, type ErrorResponse } from './http-exception.js';

/** Not logged, since an overload or a fault causes thousands a second. The metrics count them. */
const counted: ReadonlySet<string> = new Set(['overloaded', 'injected-failure']);

/** The replies by their raw responses, in a service with middleware. Middleware, and a filter of its errors, get only the raw response. */
export const serviceReplies = new WeakMap<object, FastifyReply>();

/**
 * Converts errors to problem details. Unexpected ones become `internal`, and only the log contains the cause.
 */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  /**
   * @param count counts the response by its code
   * @param revise may replace a problem that a route has thrown
   */
  constructor(
    private readonly logger: Logger,
    private readonly count: (code: string) => void = () => undefined,
    private readonly revise?: (problem: Problem, request: FastifyRequest) => Problem,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const response = host.switchToHttp().getResponse<FastifyReply>();
    const reply = serviceReplies.get(response) ?? response;
    const revised = error instanceof Problem ? this.revise?.(error, reply.request) : undefined;
    const isUnknownRoute = reply.request.is404 && error instanceof NotFoundException;
    const problem = this.toProblem(isUnknownRoute ? new Problem('not-found') : (revised ?? error));
    if (!reply.raw.headersSent) sendProblem(reply, problem);
    // The status has been sent. Only a broken connection can tell the caller that the response is incomplete.
    else if (!reply.raw.writableEnded) reply.raw.destroy();
  }

  toProblem(error: unknown): ErrorResponse {
    const problem = error instanceof Problem ? error : (fromDatabase(error) ?? fromFramework(error));
    if (problem === undefined || (problem.httpStatus >= 500 && !counted.has(problem.code)))
      this.logger.error({ err: error }, 'a request failed');
    const answered = problem ?? new Problem('internal');
    this.count(answered.code);
    return answered;
  }
}

/**
 * Makes problem details the default response of Nest in this process. Nest calls `BaseExceptionFilter` if no filter
 * matches, and so does a filter that extends it. It would answer a `Problem` with 500, and Nest has no option to replace it.
 *
 * @returns a filter for `Problem` alone, so that the service's own global filters never get a `Problem`
 */
export function answerWithProblems(problems: ProblemFilter): ExceptionFilter {
  BaseExceptionFilter.prototype.catch = (error, host) => problems.catch(error, host);
  return new OnlyProblems(problems);
}

@Catch(Problem)
class OnlyProblems implements ExceptionFilter {
  constructor(private readonly problems: ExceptionFilter) {}

  catch(problem: Problem, host: ArgumentsHost): void {
    this.problems.catch(problem, host);
  }
}

/** Replies that shed load, which is no failure of this instance. */
export const shedReplies = new WeakSet<FastifyReply>();
/** The code of each reply with a problem, which decides its outcome in the counters and spans. */
export const codeOfReply = new WeakMap<FastifyReply, string>();

export const classifyReply = (reply: FastifyReply): Classification =>
  classify({ status: reply.statusCode, code: codeOfReply.get(reply) });

export function sendProblem(reply: FastifyReply, problem: ErrorResponse): void {
  if (problem.code === 'overloaded') shedReplies.add(reply);
  codeOfReply.set(reply, problem.code);
  if (problem.code === 'unauthenticated') void reply.header('WWW-Authenticate', 'Bearer');
  if (problem.retryAfterMs !== undefined)
    void reply.header('Retry-After', String(Math.ceil(problem.retryAfterMs / 1_000)));
  void reply
    .status(problem.httpStatus)
    .header('Content-Type', 'application/problem+json; charset=utf-8')
    .send(JSON.stringify(problem.toDetails()));
}

/** A timeout is no fault of the code. A retry meets one while its first attempt waits for a replica, and holds the key. */
function fromDatabase(error: unknown): Problem | undefined {
  if (!hasSqlState(error, sqlState.lockNotAvailable) && !hasSqlState(error, sqlState.queryCanceled))
    return undefined;
  return new Problem('upstream-unavailable', 'The database did not finish in time', { cause: error });
}

/**
 * The message of an `HttpException` is meant for the caller. Of any other error with a status, such as Fastify's errors,
 * only a status below 500 is shown.
 */
function fromFramework(thrown: unknown): ErrorResponse | undefined {
  const error = toHttpException(thrown) ?? thrown;
  const status = error instanceof HttpException ? error.getStatus() : statusCodeOf(error);
  if (!Number.isInteger(status) || status < 200 || status > 599) return undefined;
  // Nest wraps Fastify's errors about a request in an `HttpException`.
  if (error instanceof HttpException && !isFastifyError(error.cause)) return fromHttpException(error);
  if (status < 400 || status >= 500) return undefined;
  return new Problem(codeOfStatus[status] ?? 'bad-request', undefined, { cause: error });
}

/** Like Nest, accepts the errors of the library http-errors, and plain objects with `statusCode` and `message`. */
function toHttpException(error: unknown): HttpException | undefined {
  if (isFastifyError(error) || !BaseExceptionFilter.prototype.isHttpError(error)) return undefined;
  // As in http-errors, the message of a server's error is private by default. It may come from a library's client.
  const isHidden = 'expose' in error ? error.expose === false : error.statusCode >= 500;
  return new HttpException(isHidden ? {} : error.message, error.statusCode);
}

function statusCodeOf(error: unknown): number {
  return error instanceof Error && 'statusCode' in error && typeof error.statusCode === 'number'
    ? error.statusCode
    : 500;
}

const isFastifyError = (error: unknown): boolean => error instanceof Error && error.name === 'FastifyError';
