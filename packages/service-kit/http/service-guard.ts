import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { Callers } from '../auth/callers.js';
import { bearerToken } from '../auth/secrets.js';
import { Problem } from '#contract/errors/problem.js';

/** Requires the key of a service with permission for the route. */
@Injectable()
export class ServiceGuard implements CanActivate {
  constructor(private readonly callers: Callers) {}

  canActivate(context: ExecutionContext): boolean {
    requireCaller(context.switchToHttp().getRequest<FastifyRequest>(), this.callers);
    return true;
  }
}

export function requireCaller({ headers, url }: FastifyRequest, callers: Callers): void {
  const key = bearerToken(headers.authorization);
  const caller = key === undefined ? undefined : callers.identify(key);
  if (caller === undefined)
    throw new Problem('unauthenticated', 'This address requires the key of a service');
  if (!callers.mayCall(caller, url)) throw new Problem('forbidden', `${caller} may not call this`);
}
