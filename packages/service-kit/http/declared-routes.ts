import type { FastifyInstance } from 'fastify';
import { isBuiltIn } from '#contract/service-names.js';
import type { ProcessConfig } from '../config/process-config.js';

/** Fails the start of an added service with a route under /api that nginx would not pass to it. */
export function requireDeclaredRoutes(
  fastify: FastifyInstance,
  { service, services }: Pick<ProcessConfig, 'service' | 'services'>,
): void {
  if (isBuiltIn(service)) return;
  const declared = services[service]?.routes ?? [];
  fastify.addHook('onRoute', ({ url }) => {
    const isCovered = declared.some((route) => `${url}$` === route || `${url}/`.startsWith(`${route}/`));
    if (url.startsWith('/api/') && !isCovered)
      throw new Error(
        `nginx does not pass ${url} to this service: add its path to services.${service}.routes`,
      );
  });
}
