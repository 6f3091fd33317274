import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { bearerToken, secretsEqual } from '../auth/secrets.js';
import { ProcessConfig } from '../config/process-config.js';
import { requireAdmin } from './principal.js';

/** Requires the admin token. Inside its pod, which may lack that token, the service's own key is accepted too. */
@Injectable()
export class SelfGuard implements CanActivate {
  constructor(private readonly config: ProcessConfig) {}

  canActivate(context: ExecutionContext): boolean {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const { serviceKey, adminTokenHash } = this.config.secrets;
    const hasOwnKey = secretsEqual(bearerToken(request.headers.authorization) ?? '', serviceKey);
    if (!hasOwnKey || request.socket.remoteAddress !== '127.0.0.1') requireAdmin(request, adminTokenHash);
    return true;
  }
}
