import type { FastifyReply } from 'fastify';

/** Aborts when the connection closes before the response. nginx closes it when its client leaves, and at its timeout. */
export function callerLeft({ raw }: FastifyReply): AbortSignal {
  const controller = new AbortController();
  if (raw.destroyed) controller.abort();
  raw.once('close', () => {
    if (!raw.writableFinished) controller.abort();
  });
  return controller.signal;
}
