import { lossOfError } from '#contract/errors/loss-of-error.js';

export interface RestRequest {
  readonly method: 'GET' | 'PUT' | 'POST';
  /** Includes the query. */
  readonly path: string;
  /** Sent as JSON. */
  readonly body?: unknown;
}

export type Attempt = {
  /** HOST:PORT of the instance. */
  readonly address: string;
  /** X-Session of the response. */
  readonly session?: string;
} & (
  | { readonly end: 'answered'; readonly status: number; readonly body: unknown }
  /** The request did not reach any process. */
  | { readonly end: 'unreached' }
  | { readonly end: 'unanswered' }
);

/** Sends one request to one instance. It never throws: the result contains the outcome. */
export async function send(
  address: string,
  { method, path, body }: RestRequest,
  { headers, endsAtMs }: { readonly headers: Readonly<Record<string, string>>; readonly endsAtMs: number },
): Promise<Attempt> {
  const leftMs = Math.floor(endsAtMs - Date.now());
  if (leftMs <= 0) return { end: 'unreached', address };
  const request: RequestInit = {
    method,
    headers: { ...headers, ...(body === undefined ? {} : { 'Content-Type': 'application/json' }) },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    redirect: 'error',
    signal: AbortSignal.timeout(leftMs),
  };
  try {
    const answer = await fetch(`http://${address}${path}`, request);
    const session = answer.headers.get('X-Session');
    const content: unknown = await answer.json();
    return {
      end: 'answered',
      address,
      status: answer.status,
      body: content,
      ...(session === null ? {} : { session }),
    };
  } catch (error) {
    return { end: lossOfError(error) === 'connect' ? 'unreached' : 'unanswered', address };
  }
}

/** A rejection is a response, also during an overload. An internal error of the instance is not. */
export function hasAnswered(attempt: Attempt): boolean {
  return attempt.end === 'answered' && attempt.status < 500;
}
