import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { lossOfError } from '#contract/errors/loss-of-error.js';

export interface ResendableRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

/** Idempotent methods (RFC 9110, section 9.2.2). An order with an idempotency key is as safe. */
const idempotentMethods = new Set(['GET', 'HEAD', 'PUT', 'DELETE']);

/** A reload closes all idle connections at once, so the retry may use another closed one. */
const maxResends = 4;

/**
 * `fetch` over HTTP for a server that closes idle connections while a request is in flight, as nginx does at
 * every reload. Idempotent requests are then retried on another connection (RFC 9112, section 9.3.1). All
 * others get a new connection, which cannot have been idle. Redirects are not followed.
 *
 * @throws Error without a response; TimeoutError, or the reason of the signal
 */
export async function resendingFetch(url: string | URL, request: ResendableRequest = {}): Promise<Response> {
  if (!isIdempotent(request)) return fetchApart(url, request);
  let closed: unknown;
  for (let resent = 0; ; resent += 1) {
    try {
      return await fetch(url, { ...request, redirect: 'manual' });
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

async function fetchApart(
  url: string | URL,
  { method, headers, body, signal }: ResendableRequest,
): Promise<Response> {
  const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
  const send = new URL(url).protocol === 'https:' ? httpsRequest : httpRequest;
  const request = send(url, {
    agent: false,
    headers: { ...headers, ...length },
    ...(method !== undefined && { method }),
    ...(signal !== undefined && { signal }),
  });
  request.end(body);
  try {
    const [answer] = (await once(request, 'response')) as [IncomingMessage];
    const content = await buffer(answer);
    const answered = Object.entries(answer.headersDistinct).flatMap(([name, values = []]) =>
      values.map((value): [string, string] => [name, value]),
    );
    return new Response(content.length === 0 ? null : new Uint8Array(content), {
      headers: answered,
      ...(answer.statusCode !== undefined && { status: answer.statusCode }),
    });
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  }
}

function isIdempotent({ method = 'GET', headers }: ResendableRequest): boolean {
  return idempotentMethods.has(method) || new Headers(headers).has('idempotency-key');
}
