import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { Tokens } from '../auth/tokens.js';
import { authenticate } from './principal.js';

/** Requires a valid bearer token. The controller gets its owner from `@CurrentUser()`. */
@Injectable()
export class UserGuard implements CanActivate {
  constructor(private readonly tokens: Tokens) {}

  canActivate(context: ExecutionContext): boolean {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    request.principal = authenticate(request, this.tokens);
    return true;
  }
}
