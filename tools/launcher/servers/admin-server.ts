import { createServer, type IncomingMessage, type Server } from 'node:http';
import { z } from 'zod';

import { Problem } from '#contract/errors/problem.js';
import { bearerToken, secretsEqual } from '#service-kit/auth/secrets.js';

const maxBodyBytes = 256 * 1024;

/**
 * @param call method and path, for example `GET /proxies`
 * @returns the body of the response; undefined for an unknown call
 */
export type AdminRoutes = (call: string, body: unknown) => unknown;

/** A small JSON server whose routes need the admin token. Only `GET /healthz` needs none. */
export function newAdminServer(adminToken: string, routes: AdminRoutes): Server {
  const answer = async (request: IncomingMessage): Promise<unknown> => {
    const call = `${request.method} ${request.url}`;
    if (call === 'GET /healthz') return { status: 'ok' };
    if (!secretsEqual(bearerToken(request.headers.authorization) ?? '', adminToken))
      throw new Problem('unauthenticated');
    const body: unknown = await routes(call, await readJson(request));
    if (body === undefined) throw new Problem('not-found');
    return body;
  };
  return createServer((request, response) => {
    const send = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    answer(request).then(
      (body) => send(200, body),
      (error: unknown) => {
        const problem = toProblem(error);
        send(problem.httpStatus, problem.toDetails());
      },
    );
  });
}

function toProblem(error: unknown): Problem {
  if (error instanceof Problem) return error;
  if (error instanceof z.ZodError) return new Problem('validation-failed', z.prettifyError(error));
  return new Problem('internal', error instanceof Error ? error.message : String(error));
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  request.setEncoding('utf8');
  let text = '';
  for await (const chunk of request) {
    text += String(chunk);
    if (text.length > maxBodyBytes) return undefined;
  }
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
