import { Catch, HttpException, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ErrorCode } from '#contract/errors/codes.js';
import { Problem } from '#contract/errors/problem.js';
import { hasSqlState, sqlState } from '#database/postgres/sql-state.js';
import type { Logger } from '../logging/logger.js';

const codeOfStatus: Record<number, ErrorCode> = {
  400: 'bad-request',
  401: 'unauthenticated',
  403: 'forbidden',
  404: 'not-found',
  405: 'method-not-allowed',
  413: 'body-too-large',
  415: 'unsupported-media-type',
};

/** Not logged, since an overload or a fault causes thousands a second. The metrics count them. */
const counted: ReadonlySet<ErrorCode> = new Set(['overloaded', 'injected-failure']);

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
    private readonly count: (code: ErrorCode) => void = () => undefined,
    private readonly revise?: (problem: Problem, request: FastifyRequest) => Problem,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    const revised = error instanceof Problem ? this.revise?.(error, reply.request) : undefined;
    sendProblem(reply, this.toProblem(revised ?? error));
  }

  toProblem(error: unknown): Problem {
    const problem = error instanceof Problem ? error : (fromDatabase(error) ?? fromFramework(error));
    if (problem === undefined || (problem.httpStatus >= 500 && !counted.has(problem.code)))
      this.logger.error({ err: error }, 'a request failed');
    const answered = problem ?? new Problem('internal');
    this.count(answered.code);
    return answered;
  }
}

/** Replies that shed load, which is no failure of this instance. */
export const shedReplies = new WeakSet<FastifyReply>();
/** The code of each reply with a problem, which decides its outcome in the counters and spans. */
export const codeOfReply = new WeakMap<FastifyReply, string>();

export function sendProblem(reply: FastifyReply, problem: Problem): void {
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

/** Nest and Fastify throw errors with a status. Those below 500 are caused by the caller. */
function fromFramework(error: unknown): Problem | undefined {
  const status =
    error instanceof HttpException
      ? error.getStatus()
      : error instanceof Error && 'statusCode' in error && typeof error.statusCode === 'number'
        ? error.statusCode
        : 500;
  const code = codeOfStatus[status] ?? (status >= 400 && status < 500 ? 'bad-request' : undefined);
  return code === undefined ? undefined : new Problem(code, undefined, { cause: error });
}
