import type { FastifyReply, FastifyRequest } from 'fastify';
import { promisesNoEffect } from '#contract/errors/outcome.js';
import { Problem } from '#contract/errors/problem.js';
import type { Metrics } from '../metrics/metrics.js';
import type { ContextDatabases } from '#database/contexts/context-databases.js';
import { sendProblem } from './problem-filter.js';

const readingMethods = new Set(['GET', 'HEAD', 'OPTIONS']);

/**
 * Rejects a request that writes while one of its databases accepts no writes. The caller may retry, which it could not
 * after an unknown outcome.
 * @returns whether the request may go on
 */
export function admitWrite(
  request: FastifyRequest,
  reply: FastifyReply,
  databases: ContextDatabases,
  metrics: Metrics,
): boolean {
  if (readingMethods.has(request.method)) return true;
  const { url: route = '', config } = request.routeOptions;
  if (!route.startsWith('/api/') || config.onlyReads === true) return true;
  const code = databases
    .writesOf(config.contexts, request.requestReads?.account)
    .databases.map((database) => database.refusal())
    .find((one) => one !== undefined);
  if (code === undefined) return true;
  metrics.databaseWritesRefused.inc({ code });
  metrics.problems.inc({ code });
  sendProblem(reply, new Problem(code));
  return false;
}

/**
 * `no-primary` promises that the request has written nothing, but the database only knows this of one statement.
 * Unless its service declares `hasAtomicRoutes`, a route may have written before, so its outcome is
 * unknown. The same holds for the refusal of a service that the route has called. Only `too-many-orders` stays, because
 * its promise is about the transaction.
 */
export function withoutPromise(problem: Problem, request: FastifyRequest): Problem {
  const { code } = problem;
  if (!promisesNoEffect(code) || code === 'too-many-orders' || readingMethods.has(request.method))
    return problem;
  const cause = code === 'no-primary' ? 'The primary was lost' : `A step failed with ${code}`;
  return new Problem('upstream-unavailable', `${cause} during the request: its outcome is unknown`);
}
