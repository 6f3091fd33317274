import { z } from 'zod';

import type { ErrorCode } from '#contract/errors/codes.js';
import { problemSchema } from '#contract/errors/problem-schema.js';
import { Failure } from './failure.js';
import { resendingFetch } from './resending-fetch.js';

/** Response of the front door, or the third outcome: no response that shows the result. */
export type Answer =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly body: unknown;
      readonly servedBy: string;
      /** Time to wait before the retry of a request without an effect. */
      readonly retryAfterMs?: number;
    }
  | {
      readonly kind: 'unknown';
      readonly reason: string;
      /** Code of the problem in a response with 503 or 504, for example no-primary. */
      readonly code?: string;
      /** The explanation in that response, which may name the service that is unavailable. */
      readonly detail?: string;
    };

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

/** Status codes of nginx that do not show whether the service executed the request. */
const openStatuses = new Set([502, 503, 504]);

/** Codes of requests that were rejected because of overload or the fault `fail`, without an effect. */
const notTaken: ReadonlySet<string> = new Set<ErrorCode>([
  'too-many-orders',
  'overloaded',
  'injected-failure',
]);

/** Response as received. */
export interface ShopResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** Text parsed as JSON; the text itself if it is not JSON. */
  readonly body: unknown;
}

/** Calls a shop through its front door. */
export class FrontDoorClient {
  /** @param headers headers of every call */
  constructor(
    readonly url: string,
    private readonly headers: Readonly<Record<string, string>> = {},
  ) {}

  /** Makes a call that must succeed. @throws Failure that begins with `failure`, unless the status is 2xx or `accepted` */
  async request<T>(call: Call, schema: z.ZodType<T>, failure: string, accepted: number[] = []): Promise<T> {
    const answer = await this.call(call);
    if (answer.kind === 'answer' && (answer.status < 300 || accepted.includes(answer.status)))
      return schema.parse(answer.body);
    throw new Failure(`${failure}: ${describeAnswer(answer)}`, { code: codeOf(answer) });
  }

  /** Makes a call whose outcome may be unknown. */
  async call(call: Call): Promise<Answer> {
    try {
      return classify(await this.send(call));
    } catch (error) {
      return { kind: 'unknown', reason: describeError(error) };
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
    const response = await (reusesConnection ? fetch : resendingFetch)(new URL(path, this.url), {
      method,
      headers: {
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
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

function classify({ status, headers, body }: ShopResponse): Answer {
  const servedBy = headers.get('x-served-by') ?? '';
  const answer = { kind: 'answer', status, body, servedBy } as const;
  const { code, detail } = problemSchema.safeParse(body).data ?? {};
  if (code !== undefined && notTaken.has(code))
    return { ...answer, retryAfterMs: Number(headers.get('retry-after')) * 1000 };
  if (!openStatuses.has(status)) return answer;
  return {
    kind: 'unknown',
    reason: `${status} ${servedBy}`,
    ...(code !== undefined && { code }),
    ...(detail !== undefined && { detail }),
  };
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

export function codeOf(answer: Answer): string | undefined {
  return answer.kind === 'unknown' ? answer.code : problemSchema.safeParse(answer.body).data?.code;
}

/** Describes the last response of a call that was retried, with advice if the shop was silent or overloaded. */
export function describeLastAnswer(answer: Answer): string {
  if (answer.kind === 'answer' && answer.retryAfterMs === undefined) return describeAnswer(answer);
  return (
    `${describeAnswer(answer)}. The shop is down, or its machine is too busy: check it with \`tristate status\`, ` +
    'stop other programs, and try again.'
  );
}

/** Describes an unexpected response in one line. */
export function describeAnswer(answer: Answer): string {
  if (answer.kind === 'unknown')
    return `no answer (${answer.reason}${answer.detail === undefined ? '' : `: ${answer.detail}`})`;
  const problem = problemSchema.safeParse(answer.body);
  if (!problem.success) return `status ${answer.status}`;
  const { code, title, detail } = problem.data;
  return `${answer.status} ${code}: ${detail ?? title}`;
}
