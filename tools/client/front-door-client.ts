import { z } from 'zod';

import { adminTokenHeader, isUnsafeProtocol } from '#contract/choices.js';
import { lossOfError } from '#contract/errors/loss-of-error.js';
import { classify, isWorthRetrying, type Classification, type Ending } from '#contract/errors/outcome.js';
import { problemSchema } from '#contract/errors/problem-schema.js';
import { Failure } from './failure.js';
import { fetchOnce, resendingFetch, type ResponseHeaders } from './resending-fetch.js';

/** How a call ended, with its outcome and cause by the rule of the contract. */
export type Answer = Classification & Ending & (Result | NoResult) & { readonly headers?: ResponseHeaders };

interface Result {
  readonly kind: 'answer';
  readonly status: number;
  readonly body: unknown;
  readonly servedBy: string;
  /** Time to wait before the retry of a request that was turned away without an effect. */
  readonly retryAfterMs?: number;
}

/** There is no response, or only an error of the server that does not show the result. */
interface NoResult {
  readonly kind: 'unknown';
  /** For people. A program reads `cause`, `status`, `code` or `loss`. */
  readonly reason: string;
  readonly body?: unknown;
}

export interface Call {
  readonly method: string;
  readonly path: string;
  readonly token?: string | undefined;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** Lets even a POST use an idle connection, and never resends it. Not for nginx, whose reload closes such connections. */
  readonly reusesConnection?: boolean;
}

const defaultTimeoutMs = 15_000;

/** Response as received. */
export interface ShopResponse {
  readonly status: number;
  readonly headers: ResponseHeaders;
  readonly text: string;
  /** Text parsed as JSON; the text itself if it is not JSON. */
  readonly body: unknown;
}

/** Calls a shop through its front door. */
export class FrontDoorClient {
  readonly #adminToken: string | undefined;

  /**
   * @param headers headers of every call
   * @param adminToken makes the client an operator's. It is sent only with a call that names an unsafe protocol.
   */
  constructor(
    readonly url: string,
    private readonly headers: Readonly<Record<string, string>> = {},
    adminToken?: string,
  ) {
    this.#adminToken = adminToken;
  }

  /** Returns a client of this class for the same shop, and with the same permission as `other`. */
  static like<Client>(
    this: new (url: string, headers: Record<string, string>, adminToken?: string) => Client,
    other: FrontDoorClient,
  ): Client {
    return new this(other.url, {}, other.#adminToken);
  }

  /** The header that allows `protocol`, if the protocol needs the operator and this client is an operator's. */
  permissionFor(protocol: unknown): Record<string, string> {
    const adminToken = isUnsafeProtocol(protocol) ? this.#adminToken : undefined;
    return adminToken === undefined ? {} : { [adminTokenHeader]: adminToken };
  }

  /** Makes a call that must succeed. @throws Failure that begins with `failure`, unless the status is 2xx or `accepted` */
  async request<T>(call: Call, schema: z.ZodType<T>, failure: string, accepted: number[] = []): Promise<T> {
    const answer = await this.call(call);
    if (answer.kind === 'answer' && (answer.status < 300 || accepted.includes(answer.status)))
      return schema.parse(answer.body);
    throw new Failure(`${failure}: ${describeAnswer(answer)}`, { answer });
  }

  /** Makes a call whose outcome may be unknown. */
  async call(call: Call): Promise<Answer> {
    try {
      return toAnswer(await this.send(call));
    } catch (error) {
      const loss = lossOfError(error);
      return { kind: 'unknown', reason: describeError(error), loss, ...classify({ loss }) };
    }
  }

  /** @throws Error without a response */
  async send({
    method,
    path,
    token,
    body,
    headers,
    timeoutMs,
    reusesConnection,
  }: Call): Promise<ShopResponse> {
    const response = await (reusesConnection ? fetchOnce : resendingFetch)(new URL(path, this.url), {
      method,
      headers: {
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...this.permissionFor((body as { protocol?: unknown } | null | undefined)?.protocol),
        ...this.headers,
        ...headers,
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(timeoutMs ?? defaultTimeoutMs),
    });
    const text = await response.text();
    return { status: response.status, headers: response.headers, text, body: parseJson(text) };
  }
}

function toAnswer({ status, headers, body }: ShopResponse): Answer {
  const servedBy = headers.get('x-served-by') ?? '';
  const code = problemSchema.safeParse(body).data?.code;
  const ended = { status, code, headers, body, ...classify({ status, code }) };
  if (status >= 500 && ended.outcome === 'unknown')
    return { ...ended, kind: 'unknown', reason: `${status} ${servedBy}` };
  const isTurnedAway = ended.outcome === 'failure' && isWorthRetrying(ended);
  const retryAfterMs = Number(headers.get('retry-after')) * 1000 || 0;
  return { ...ended, kind: 'answer', servedBy, ...(isTurnedAway && { retryAfterMs }) };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Parsed without `instanceof`: under Jest, errors of Node are from another realm. */
const errorSchema = z.object({
  message: z.string(),
  cause: z.unknown().optional(),
  /** For a name with several addresses, such as localhost, there is one error for each. */
  errors: z.array(z.unknown()).optional(),
});

/** Reason of a missing response: the message of the innermost cause. */
export function describeError(error: unknown): string {
  const { data } = errorSchema.safeParse(error);
  if (data === undefined) return String(error);
  const cause = data.errors?.[0] ?? data.cause;
  return cause === undefined ? data.message : describeError(cause);
}

/** Describes the last response of a call that was retried, with advice if the shop was silent or overloaded. */
export function describeLastAnswer(answer: Answer): string {
  if (!isWorthRetrying(answer) || answer.cause === 'server-fault') return describeAnswer(answer);
  return (
    `${describeAnswerWithPeriod(answer)} The shop is down, or its machine is too busy: check it with \`tristate status\`, ` +
    'stop other programs, and try again.'
  );
}

/** Describes a response at the end of a sentence. The detail of a problem may already end with a period. */
export function describeAnswerWithPeriod(answer: Answer): string {
  return describeAnswer(answer).replace(/\.?$/, '.');
}

/** Describes an unexpected response in one line. */
export function describeAnswer(answer: Answer): string {
  const { data: problem } = problemSchema.safeParse(answer.body);
  if (answer.kind === 'unknown' && answer.status !== 500)
    return `no answer (${answer.reason}${problem?.detail === undefined ? '' : `: ${problem.detail}`})`;
  if (problem === undefined) return `status ${answer.status}`;
  return `${answer.status} ${problem.code}: ${problem.detail ?? problem.title}`;
}
