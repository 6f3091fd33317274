import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { SessionClient } from '#client/session-client.js';

/** An HTTP response. If no response arrived, `status` is 0 and `code` contains the reason. */
export interface Reply {
  readonly status: number;
  /** The error code of a problem response, or of a rejected order or transfer. */
  readonly code: string | undefined;
  readonly location: string | undefined;
  /** The name of the instance that has answered. */
  readonly servedBy?: string | undefined;
  readonly body: Readonly<Record<string, unknown>>;
}

export interface Request {
  readonly path: string;
  /** If `body` is set, the request is sent as a POST. */
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ConnectionOptions {
  /** The timeout of one attempt. */
  readonly answerTimeoutMs: number;
  /** The timeout of a request including all its retries. It must exceed the longest outage of the shop. */
  readonly deadlineMs: number;
  /** If true, each request carries the X-Session tokens of earlier responses. */
  readonly usesSession: boolean;
}

export const strong = { 'x-consistency': 'strong' };
const minPauseMs = 50;
const maxPauseMs = 400;

/** One user's HTTP connection to the shop. It calls `url` before each request, because the shop's URL may change. */
export class Connection {
  readonly credentials = { owner: `customer-${randomUUID().slice(0, 13)}`, password: randomUUID() };
  token: string | undefined;
  private session: SessionClient | undefined;

  constructor(
    private readonly url: () => string,
    private readonly options: ConnectionOptions,
  ) {}

  /** Makes one attempt, and never throws. Logs in again if the token has expired. */
  async send(request: Request): Promise<Reply> {
    const reply = await this.sendOnce(request);
    if (reply.code !== 'unauthenticated' || this.token === undefined) return reply;
    const login = await this.tryLogIn();
    return login.status < 300 && login.status > 0 ? this.sendOnce(request) : login;
  }

  /** Repeats a request while the shop asks for a retry or does not respond. */
  insist(request: Request): Promise<Reply> {
    return this.untilAnswered(request.path, () => this.send(request));
  }

  /** Returns false if the shop does not know the credentials. */
  async logIn(): Promise<boolean> {
    return (await this.untilAnswered('a login', () => this.tryLogIn())).status < 300;
  }

  private async tryLogIn(): Promise<Reply> {
    const reply = await this.sendOnce({ path: '/api/tokens', body: this.credentials, headers: strong });
    if (typeof reply.body['token'] === 'string') this.token = reply.body['token'];
    return reply;
  }

  private async untilAnswered(what: string, send: () => Promise<Reply>): Promise<Reply> {
    let reply = await send();
    for (const pauseMs of pausesUntil(performance.now() + this.options.deadlineMs)) {
      if (!asksForRetry(reply)) break;
      await delay(pauseMs);
      reply = await send();
    }
    if (asksForRetry(reply)) throw new Error(`No answer to ${what} in time: ${describeReply(reply)}`);
    return reply;
  }

  private async sendOnce(request: Request): Promise<Reply> {
    try {
      const { status, headers, text } = await this.exchange(request);
      const body = (text.startsWith('{') ? JSON.parse(text) : {}) as Reply['body'];
      const code = typeof body['code'] === 'string' ? body['code'] : undefined;
      const servedBy = headers.get('x-served-by') ?? undefined;
      return { status, code, location: headers.get('location') ?? undefined, servedBy, body };
    } catch (error) {
      return { status: 0, code: String((error as Error).cause ?? error), location: undefined, body: {} };
    }
  }

  private async exchange(request: Request): Promise<{ status: number; headers: Headers; text: string }> {
    const { path, body } = request;
    const [url, timeoutMs] = [this.url(), this.options.answerTimeoutMs];
    const method = body === undefined ? 'GET' : 'POST';
    const headers = {
      ...(this.token !== undefined && { authorization: `Bearer ${this.token}` }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
      ...request.headers,
    };
    if (this.options.usesSession) {
      if (this.session?.url !== url) this.session = new SessionClient(url);
      return this.session.send({ method, path, body, headers, timeoutMs });
    }
    // Use plain `fetch`: the product's client resends after a broken connection, which would hide that failure from the
    // test.
    const response = await fetch(url + path, {
      method,
      headers,
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(timeoutMs),
    });
    return { status: response.status, headers: response.headers, text: await response.text() };
  }
}

/** True if the outcome of the request is unknown, or if the shop has turned the request away for the moment. */
export function asksForRetry({ status, code }: Reply): boolean {
  return status === 0 || status === 429 || status >= 500 || code === 'session-lost';
}

/** For example "201" or "503 no-primary". */
export function describeReply({ status, code }: Reply): string {
  return `${status} ${code ?? ''}`.trim();
}

/** Yields the pauses of an exponential backoff until the deadline, which is a value of `performance.now()`. */
export function* pausesUntil(deadlineMs: number): Generator<number> {
  for (let pauseMs = minPauseMs; performance.now() < deadlineMs; pauseMs = Math.min(2 * pauseMs, maxPauseMs))
    yield pauseMs;
}
