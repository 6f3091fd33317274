import type { FastifyReply, FastifyRequest, onSendHookHandler } from 'fastify';
import { bearerToken } from '../auth/secrets.js';
import type { RequestReads } from '#database/consistency/request-reads.js';
import type { Sessions } from '#database/consistency/sessions.js';
import type { ContextDatabases } from '#database/contexts/context-databases.js';
import { type ProblemFilter, sendProblem } from './problem-filter.js';

declare module 'fastify' {
  interface FastifyRequest {
    requestReads?: RequestReads;
  }
}

/** All other paths concern the process itself. */
const consistentPaths = /^\/(api|control|internal)(\/|\?|$)/;

/**
 * Parses X-Consistency and X-Session into `request.requestReads`, if they apply to this path.
 * @returns `refused` if a header is invalid. The problem has then been sent.
 */
export function beginRequestReads(
  request: FastifyRequest,
  reply: FastifyReply,
  sessions: Sessions,
  problems: ProblemFilter,
): 'refused' | undefined {
  if (!consistentPaths.test(request.url)) return undefined;
  const { authorization } = request.headers;
  try {
    request.requestReads = sessions.begin({
      consistency: request.headers['x-consistency']?.toString(),
      session: request.headers['x-session']?.toString(),
      bearer: bearerToken(authorization),
      isKeyedWrite: request.headers['idempotency-key'] !== undefined && !isRead(request),
    });
    return undefined;
  } catch (error) {
    sendProblem(reply, problems.toProblem(error));
    return 'refused';
  }
}

/** Calls `next` with a problem if the writes of the request's session are lost. */
export function checkSession(
  request: FastifyRequest,
  sessions: Sessions,
  next: (error?: Error) => void,
): void {
  if (request.requestReads?.session === undefined) return next();
  sessions.check(request.requestReads).then(
    () => next(),
    (error: Error) => {
      // A rejected request must not start a session.
      delete request.requestReads;
      next(error);
    },
  );
}

/** Returns the hook that adds response headers with the server, the age of the data, and the session. */
export function addReadHeaders(
  sessions: Sessions,
  databases: ContextDatabases | undefined,
): onSendHookHandler {
  return (request, reply, payload, done) => {
    const { requestReads } = request;
    if (requestReads === undefined || reply.statusCode >= 500) return done(null, payload);
    if (!hasWritten(request, reply)) {
      void reply.headers(sessions.headersOf(requestReads));
      return done(null, payload);
    }
    const writes = databases?.writesOf(request.routeOptions.config.contexts, requestReads.account);
    sessions.headersAfterWrite(requestReads, writes).then(
      (headers) => {
        void reply.headers(headers);
        done(null, payload);
      },
      (error: Error) => done(error),
    );
  };
}

/** A rejected order is stored too. */
function hasWritten(request: FastifyRequest, { statusCode }: FastifyReply): boolean {
  if (isRead(request) || !request.url.startsWith('/api/')) return false;
  return statusCode < 400 || statusCode === 409 || statusCode === 422;
}

function isRead({ method }: FastifyRequest): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
}
