import { z } from 'zod';
import type { Loss } from './outcome.js';

/** The codes of the system, of `fetch` and of `AbortSignal.timeout`, whose error has only a name. */
const lossOfCode: Readonly<Record<string, Loss>> = {
  ECONNREFUSED: 'connect',
  EHOSTUNREACH: 'connect',
  ENETUNREACH: 'connect',
  ENOTFOUND: 'connect',
  EAI_AGAIN: 'connect',
  UND_ERR_CONNECT_TIMEOUT: 'connect',
  UND_ERR_SOCKET: 'lost',
  ECONNRESET: 'lost',
  EPIPE: 'lost',
  ETIMEDOUT: 'timeout',
  TimeoutError: 'timeout',
};

/** Parsed without `instanceof`: under Jest, errors of Node are from another realm. */
const errorSchema = z.object({
  name: z.string(),
  code: z.unknown().optional(),
  cause: z.unknown().optional(),
});

/** Returns why a request has no response, from the error of `fetch` or `node:http`. */
export function lossOfError(error: unknown): Loss {
  const { data } = errorSchema.safeParse(error);
  if (data === undefined) return 'unreadable';
  return lossOfCode[String(data.code)] ?? lossOfCode[data.name] ?? lossOfError(data.cause);
}
