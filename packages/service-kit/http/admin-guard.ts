import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { Secrets } from '../config/read-secrets.js';
import { requireAdmin } from './principal.js';

/** Requires the admin token. */
@Injectable()
export class AdminGuard implements CanActivate {
  constructor(private readonly secrets: Secrets) {}

  canActivate(context: ExecutionContext): boolean {
    requireAdmin(context.switchToHttp().getRequest<FastifyRequest>(), this.secrets.adminTokenHash);
    return true;
  }
}
