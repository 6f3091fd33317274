import http from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { lossOfError } from '#contract/errors/loss-of-error.js';

export interface ResendableRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

export type ResponseHeaders = Pick<Headers, 'get' | 'has'>;

/** A response whose body has arrived. */
export interface WholeResponse extends Pick<Response, 'status' | 'ok' | 'text'> {
  readonly headers: ResponseHeaders;
}

/** A connection is closed earlier if the `Keep-Alive` header of its server names a shorter time. */
const maxIdleMs = 60_000;
/** The idle connections, by the protocol of the URL. */
const pools = new Map<string, http.Agent>();

/** Idempotent methods (RFC 9110, section 9.2.2). An order with an idempotency key is as safe. */
const idempotentMethods = new Set(['GET', 'HEAD', 'PUT', 'DELETE']);

/** A reload closes all idle connections at once, so the retry may use another closed one. */
const maxResends = 4;

/**
 * Like `fetch`, for a server that closes idle connections while a request is in flight, as nginx does at
 * every reload. Idempotent requests are then retried on another connection (RFC 9112, section 9.3.1). All
 * others get a new connection, which cannot have been idle. Redirects are not followed.
 *
 * @throws Error without a response; TimeoutError, or the reason of the signal
 */
export async function resendingFetch(
  url: string | URL,
  request: ResendableRequest = {},
): Promise<WholeResponse> {
  if (!isIdempotent(request)) return exchange(url, request, 'new');
  let closed: unknown;
  for (let resent = 0; ; resent += 1) {
    try {
      return await fetchOnce(url, request);
    } catch (error) {
      // A server that has ended refuses the retry. It may have executed the request before.
      if (lossOfError(error) !== 'lost') throw request.signal?.aborted === true ? error : (closed ?? error);
      if (resent === maxResends) throw error;
      closed = error;
    }
    // By then all closed connections have been detected.
    await nextTurn();
  }
}

/** Sends a request on an idle connection if there is any, and never resends it. */
export function fetchOnce(url: string | URL, request: ResendableRequest = {}): Promise<WholeResponse> {
  return exchange(url, request, 'pooled');
}

/** Uses node:http, because loading `fetch` and compiling its parser take longer than the work of most commands. */
async function exchange(
  url: string | URL,
  { method, headers, body, signal }: ResendableRequest,
  connection: 'pooled' | 'new',
): Promise<WholeResponse> {
  const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
  const { protocol } = new URL(url);
  const client = protocol === 'https:' ? await import('node:https') : http;
  if (!pools.has(protocol)) pools.set(protocol, new client.Agent({ keepAlive: true, timeout: maxIdleMs }));
  signal?.throwIfAborted();
  const request = client.request(url, {
    agent: connection === 'pooled' && pools.get(protocol),
    headers: { ...headers, ...length },
    ...(method !== undefined && { method }),
    ...(signal !== undefined && { signal }),
  });
  try {
    const answer = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on('response', resolve).on('error', reject).end(body);
    });
    const chunks: Buffer[] = [];
    for await (const chunk of answer) chunks.push(chunk as Buffer);
    return toResponse(answer, Buffer.concat(chunks).toString());
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  }
}

function toResponse(
  { statusCode: status = 0, headersDistinct }: http.IncomingMessage,
  text: string,
): WholeResponse {
  const get = (name: string): string | null => headersDistinct[name.toLowerCase()]?.join(', ') ?? null;
  return {
    status,
    ok: status >= 200 && status < 300,
    headers: { get, has: (name) => get(name) !== null },
    text: () => Promise.resolve(text),
  };
}

function isIdempotent({ method = 'GET', headers = {} }: ResendableRequest): boolean {
  return (
    idempotentMethods.has(method) ||
    Object.keys(headers).some((name) => name.toLowerCase() === 'idempotency-key')
  );
}
