import type { FastifyReply, FastifyRequest } from 'fastify';
import { injectedFailure, requestFaults } from '../disturbances/request-faults.js';
import { sendProblem, type ProblemFilter } from './problem-filter.js';

/** Probes, metrics, audits and /control are no such work, and stay healthy. */
export const isWorkForCustomers = (request: FastifyRequest): boolean =>
  request.url.startsWith('/api/') || request.routeOptions.config.servesCustomers === true;

/** Delays or rejects a request if `slow` or `fail` hits it, and otherwise continues with `next`. */
export async function disturbRequest(
  request: FastifyRequest,
  reply: FastifyReply,
  problems: ProblemFilter,
  next: () => void,
): Promise<void> {
  if (!isWorkForCustomers(request)) return next();
  const isAdmitted = await requestFaults.admit();
  // The caller has left. Later hooks would wait for the end of the connection, and never release their place.
  if (request.raw.socket.destroyed) return;
  if (isAdmitted) next();
  else sendProblem(reply, problems.toProblem(injectedFailure));
}
