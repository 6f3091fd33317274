import type { IncomingMessage } from 'node:http';
import { bodyLimitBytes } from './json-body.js';

/**
 * Calls `next` once the body has arrived, or is known to be too large. It is never called if the client leaves before.
 * The body stays unread in the stream, for Fastify.
 */
export function awaitBody(request: IncomingMessage, next: () => void): void {
  const { headers } = request;
  if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return next();
  const isTooLarge = (): boolean =>
    request.readableLength > bodyLimitBytes || Number(headers['content-length']) > bodyLimitBytes;
  if (request.complete || isTooLarge()) return next();
  // A stream has no event for the arrival of its last byte. `end` comes only after somebody has read it.
  const push = request.push.bind(request);
  request.push = (chunk: unknown, encoding?: BufferEncoding): boolean => {
    push(chunk, encoding);
    if (chunk !== null && !isTooLarge()) return true;
    request.push = push;
    next();
    return false;
  };
}
