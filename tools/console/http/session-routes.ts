import type { FastifyInstance } from 'fastify';
import { newSessionSchema, type OpenedSession } from '#contract/console/session.js';
import { AttemptLimit } from '#service-kit/auth/attempt-limit.js';
import { bearerOf } from './access.js';
import { ConsoleProblem } from './console-problem.js';
import { parse } from './parse.js';
import type { Sessions } from '../sessions/sessions.js';

export function serveSessions(app: FastifyInstance, sessions: Sessions): void {
  const limit = new AttemptLimit();
  const check = (address: string, isRight: () => boolean): void => {
    if (limit.isReached(address)) throw new ConsoleProblem('too-many-codes');
    if (isRight()) return;
    limit.countFailure(address);
    throw new ConsoleProblem('wrong-code');
  };

  app.post('/api/session', { config: { access: 'open' } }, (request): OpenedSession => {
    const { code, adminToken } = parse(newSessionSchema, request.body ?? {});
    if (code === undefined && adminToken === undefined) return sessions.open('visitor', request.session);
    check(request.ip, () =>
      code !== undefined ? sessions.redeem(code) : sessions.isAdminToken(adminToken ?? ''),
    );
    return sessions.open('operator', request.session);
  });

  // For the launcher and `tristate console`, which print the code as a part of the address.
  app.post('/api/codes', { config: { access: 'open' } }, (request) => {
    check(request.ip, () => sessions.isAdminToken(bearerOf(request)));
    return sessions.newCode();
  });
}
