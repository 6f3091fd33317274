import { isIP } from 'node:net';
import type { FastifyInstance } from 'fastify';
import { ConsoleProblem } from './console-problem.js';

/**
 * Rejects requests under a foreign name, and from other sites. With DNS rebinding a foreign site gives its own name
 * the address of this machine. It cannot do so with an address or with `localhost`.
 * @param publicUrl an address under which browsers reach the console through a proxy
 */
export function rejectForeignSites(app: FastifyInstance, publicUrl: string | undefined): void {
  const publicHost = publicUrl === undefined ? undefined : hostOf(publicUrl);
  app.addHook('onRequest', ({ headers: { host, origin } }, _reply, next) => {
    if (host === undefined || !(isOwnName(host) || host === publicHost))
      return next(new ConsoleProblem('foreign-host'));
    if (origin !== undefined && hostOf(origin) !== host) return next(new ConsoleProblem('foreign-origin'));
    next();
  });
}

function isOwnName(host: string): boolean {
  if (!URL.canParse(`http://${host}`)) return false;
  const { hostname } = new URL(`http://${host}`);
  return hostname === 'localhost' || isIP(hostname.replace(/^\[|\]$/g, '')) !== 0;
}

function hostOf(origin: string): string | undefined {
  return URL.canParse(origin) ? new URL(origin).host : undefined;
}
