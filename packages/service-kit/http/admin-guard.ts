import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { ProcessConfig } from '../config/process-config.js';
import { requireAdmin } from './principal.js';

/** Requires the admin token. */
@Injectable()
export class AdminGuard implements CanActivate {
  constructor(private readonly config: ProcessConfig) {}

  canActivate(context: ExecutionContext): boolean {
    requireAdmin(context.switchToHttp().getRequest<FastifyRequest>(), this.config.secrets.adminTokenHash);
    return true;
  }
}
