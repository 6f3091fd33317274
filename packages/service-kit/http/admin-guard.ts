import { Inject, Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { PROCESS_CONFIG } from '../config/tokens.js';
import type { ProcessConfig } from '../config/process-config.js';
import { requireAdmin } from './principal.js';

/** Requires the admin token. */
@Injectable()
export class AdminGuard implements CanActivate {
  constructor(@Inject(PROCESS_CONFIG) private readonly config: ProcessConfig) {}

  canActivate(context: ExecutionContext): boolean {
    requireAdmin(context.switchToHttp().getRequest<FastifyRequest>(), this.config.secrets.adminTokenHash);
    return true;
  }
}
