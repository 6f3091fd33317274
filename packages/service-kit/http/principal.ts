import { createParamDecorator, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { hashOfKey } from '../auth/callers.js';
import { bearerToken, secretsEqual } from '../auth/secrets.js';
import type { Principal, Tokens } from '../auth/tokens.js';
import { adminTokenHeader } from '#contract/choices.js';
import { Problem } from '#contract/errors/problem.js';

const adminTokenField = adminTokenHeader.toLowerCase();

declare module 'fastify' {
  interface FastifyRequest {
    principal?: Principal;
  }
}

/** The user who sent the request. The route needs `UserGuard`. */
export const CurrentUser = createParamDecorator((_: unknown, context: ExecutionContext): Principal => {
  const { principal } = context.switchToHttp().getRequest<FastifyRequest>();
  if (principal === undefined) throw new Problem('unauthenticated');
  return principal;
});

/** Returns the owner of the token. Throws 401 if the token is missing, invalid or expired. */
export function authenticate(request: FastifyRequest, tokens: Tokens): Principal {
  const token = bearerToken(request.headers.authorization);
  if (token === undefined)
    throw new Problem('unauthenticated', 'Send the header Authorization: Bearer <token>');
  const principal = tokens.verify(token);
  if ('rejected' in principal) throw new Problem('unauthenticated', `The token is ${principal.rejected}`);
  return principal;
}

/** Returns the account id of the request's token, for added services that use no `UserGuard`. Throws as `authenticate` does. */
export function requireAccount(request: FastifyRequest, tokens: Tokens): string {
  return authenticate(request, tokens).accountId;
}

/** True if the request has the admin token in X-Admin-Token. It removes the header, so that no later code can log it. */
export function takeAdminToken({ headers }: FastifyRequest, adminTokenHash: string): boolean {
  const token = headers[adminTokenField];
  if (token === undefined) return false;
  delete headers[adminTokenField];
  return secretsEqual(hashOfKey(token.toString()), adminTokenHash);
}

/** Requires the admin token. Throws 401 without a token, and 403 with any other one. */
export function requireAdmin(request: FastifyRequest, adminTokenHash: string): void {
  const token = bearerToken(request.headers.authorization);
  if (token === undefined)
    throw new Problem('unauthenticated', 'Send the header Authorization: Bearer <admin token>');
  if (!secretsEqual(hashOfKey(token), adminTokenHash))
    throw new Problem('forbidden', '/control requires the admin token');
}
