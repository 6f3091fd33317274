import { RouteConfig } from '@nestjs/platform-fastify';
import { FASTIFY_ROUTE_CONFIG_METADATA } from '@nestjs/platform-fastify/constants.js';
import type { ContextName } from '#database/config.js';
import type { RequestKind } from '../overload/admission.js';
import type { Pace } from '../overload/pace.js';

/** The facts about a route that the server needs before it parses a body, and so before any guard of Nest runs. */
export interface RouteDeclaration {
  /** The queue of its requests. Default: `read` for GET and HEAD under /api, and otherwise no queue. */
  readonly priority?: RequestKind;
  /** The handler can serve stale data, so it also gets overdue requests, and must reject them if it has no such data. */
  readonly mayBeStale?: boolean;
  /** Limits the rate of a route that needs no token, and costs far more than a page. */
  readonly pace?: Pace;
  /** The contexts whose databases it uses, so that it does not depend on other clusters. Default: all contexts. */
  readonly contexts?: readonly ContextName[];
  /** It writes nothing, although its method is not GET, so it also works without a primary. */
  readonly onlyReads?: boolean;
  /** The comparison of versions counts its results as orders. */
  readonly countsAsOrder?: boolean;
  /** Another service calls it for a customer. Faults and the ejection of instances treat it like a route under /api. */
  readonly servesCustomers?: boolean;
  /** It is outside of /api, but uses customers' data, so it waits while `evolve` or `backup` pauses the shop. */
  readonly waitsAtGate?: boolean;
  /** It belongs to the process, as /healthz does, so the application's middleware skips it. */
  readonly isOfProcess?: boolean;
}

declare module 'fastify' {
  // oxlint-disable-next-line typescript/no-empty-object-type -- it adds the members to Fastify's interface
  interface FastifyContextConfig extends RouteDeclaration {}
}

/** Adds to the declaration of a controller's method. */
export function DeclareRoute(declaration: RouteDeclaration): MethodDecorator {
  return (target, key, descriptor) => {
    const earlier = Reflect.getMetadata(FASTIFY_ROUTE_CONFIG_METADATA, descriptor.value as object) as object;
    RouteConfig({ ...earlier, ...declaration })(target, key, descriptor);
  };
}

/** Chooses the queue of a route. During an overload, requests with `order` start before requests with `read`. */
export const Priority = (
  priority: RequestKind,
  more: Pick<RouteDeclaration, 'mayBeStale'> = {},
): MethodDecorator => DeclareRoute({ priority, ...more });
