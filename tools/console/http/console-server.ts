import { fastify, type FastifyInstance, type FastifyReply } from 'fastify';
import type { Logger } from '#service-kit/logging/logger.js';
import type { Sessions } from '../sessions/sessions.js';
import { guardRoutes } from './access.js';
import { ConsoleProblem } from './console-problem.js';
import { rejectForeignSites } from './origin.js';

const bodyLimitBytes = 64 * 1024;

interface ServerParts {
  readonly sessions: Sessions;
  readonly logger: Logger;
  readonly publicUrl: string | undefined;
}

/** HTTP server with the guards of all routes. Routes are added afterwards. */
export function newConsoleServer({ sessions, logger, publicUrl }: ServerParts): FastifyInstance {
  const app = fastify({
    bodyLimit: bodyLimitBytes,
    forceCloseConnections: true,
    // A proxy adds the address of the browser to X-Forwarded-For, as the last one. The browser can invent the others.
    trustProxy: publicUrl !== undefined && ((_address, hop) => hop === 0),
    // An address with invalid escapes reaches no hook and no error handler.
    frameworkErrors: (error, _request, reply) => {
      sendProblem(reply, new ConsoleProblem('validation-failed', error.message));
    },
  });
  rejectForeignSites(app, publicUrl);
  guardRoutes(app, sessions);
  app.setNotFoundHandler((_request, reply) => sendProblem(reply, new ConsoleProblem('not-found')));
  app.setErrorHandler((error, _request, reply) => {
    if (error instanceof ConsoleProblem) return sendProblem(reply, error);
    if (isCallersFault(error) && error.statusCode === 413)
      return sendProblem(reply, new ConsoleProblem('too-large'));
    if (isCallersFault(error))
      return sendProblem(reply, new ConsoleProblem('validation-failed', error.message));
    logger.error({ err: error }, 'a request failed');
    return sendProblem(reply, new ConsoleProblem('internal'));
  });
  return app;
}

/** Errors of Fastify, such as a body that is not JSON. */
function isCallersFault(error: unknown): error is Error & { statusCode: number } {
  return (
    error instanceof Error &&
    'statusCode' in error &&
    typeof error.statusCode === 'number' &&
    error.statusCode < 500
  );
}

function sendProblem(reply: FastifyReply, problem: ConsoleProblem): FastifyReply {
  return reply
    .status(problem.httpStatus)
    .header('Content-Type', 'application/problem+json; charset=utf-8')
    .send(JSON.stringify(problem.toDetails()));
}
