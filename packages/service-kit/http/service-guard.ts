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
    const { headers, url } = context.switchToHttp().getRequest<FastifyRequest>();
    const key = bearerToken(headers.authorization);
    const caller = key === undefined ? undefined : this.callers.identify(key);
    if (caller === undefined)
      throw new Problem('unauthenticated', 'This address requires the key of a service');
    if (!this.callers.mayCall(caller, url)) throw new Problem('forbidden', `${caller} may not call this`);
    return true;
  }
}
