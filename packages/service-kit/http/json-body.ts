import type { FastifyInstance } from 'fastify';
import { parse as parseSecurely } from 'secure-json-parse';
import { Problem } from '#contract/errors/problem.js';

export const bodyLimitBytes = 64 * 1024;

const utf8 = new TextDecoder('utf-8', { fatal: true });

const emptyBodies = new WeakMap<object, Problem>();

/** Returns the problem to throw if `body` stands for an empty body, and otherwise undefined. */
export const problemOfEmptyBody = (body: unknown): Problem | undefined => emptyBodies.get(body as object);

/**
 * Accepts only bodies in JSON and UTF-8. Others are rejected before validation.
 *
 * Many clients send a content type even without a body. So an empty body is not rejected here: an object without fields
 * takes its place, and the validation throws `problemOfEmptyBody` if the route reads the whole body.
 */
export function acceptJsonBodies(fastify: FastifyInstance): void {
  fastify.removeAllContentTypeParsers();
  fastify.addContentTypeParser('*', ({ headers, is404 }, _stream, done) => {
    const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;
    const problem = new Problem('unsupported-media-type');
    if (hasBody && !is404) done(problem);
    else done(null, emptyBody(problem));
  });
  fastify.addContentTypeParser('application/json', { parseAs: 'buffer' }, (_request, body, done) => {
    try {
      done(null, parse(body as Buffer));
    } catch (cause) {
      done(new Problem('invalid-json', cause instanceof Error ? cause.message : undefined, { cause }));
    }
  });
}

function emptyBody(problem: Problem): object {
  const body = {};
  emptyBodies.set(body, problem);
  return body;
}

function parse(body: Buffer): unknown {
  if (body.length === 0) return emptyBody(new Problem('invalid-json', 'The body is empty'));
  let text: string;
  try {
    text = utf8.decode(body);
  } catch {
    throw new Error('The body is not UTF-8');
  }
  // Rejects keys that would change the prototype of objects.
  return parseSecurely(text, null, { protoAction: 'error', constructorAction: 'error' });
}
