import type { FastifyInstance } from 'fastify';
import type { InstanceConfig } from '../config/instance-config.js';

/** Fails the start of a service with a route under /api that nginx would not pass to it. */
export function requireDeclaredRoutes(
  fastify: FastifyInstance,
  { service, services, contains }: InstanceConfig,
): void {
  const declared = [service, ...contains].flatMap((name) => services[name]?.routes ?? []);
  fastify.addHook('onRoute', ({ url }) => {
    const isCovered = declared.some((route) => `${url}$` === route || `${url}/`.startsWith(`${route}/`));
    if (url.startsWith('/api/') && !isCovered)
      throw new Error(
        `nginx does not pass ${url} to this service: add its path to services.${service}.routes`,
      );
  });
}
