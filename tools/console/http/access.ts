import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Session, Sessions } from '../sessions/sessions.js';
import { ConsoleProblem } from './console-problem.js';

/** Sessions that may call a route. */
export type Access = 'open' | 'visitor' | 'operator';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** A route without this setting is for operators. */
    access?: Access;
  }
  interface FastifyRequest {
    session: Session | undefined;
  }
}

/** Checks the session of each request, as its route demands. */
export function guardRoutes(app: FastifyInstance, sessions: Sessions): void {
  app.decorateRequest('session', undefined);
  app.addHook('onRequest', (request, _reply, next) => {
    const { access = 'operator' } = request.routeOptions.config;
    request.session = sessions.read(bearerOf(request));
    if (access === 'open' || request.is404) return next();
    if (request.session === undefined) return next(new ConsoleProblem('session-required'));
    const isAllowed = access === 'visitor' || request.session.role === 'operator';
    next(isAllowed ? undefined : new ConsoleProblem('operator-required'));
  });
}

export function bearerOf({ headers }: FastifyRequest): string {
  return /^Bearer (\S+)$/.exec(headers.authorization ?? '')?.[1] ?? '';
}

/** The session that the guard of the route has found. */
export function sessionOf({ session }: FastifyRequest): Session {
  if (session === undefined) throw new ConsoleProblem('session-required');
  return session;
}
