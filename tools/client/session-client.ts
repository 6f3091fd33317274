import { problemSchema } from '#contract/errors/problem-schema.js';
import { FrontDoorClient, type Call, type ShopResponse } from './front-door-client.js';

/** The shop accepts no more in one request. */
const maxTokens = 32;
/** nginx rejects a header of more than 8 KiB, and a token grows with the number of database clusters. */
const maxHeaderLength = 6_000;

/**
 * Sends the X-Session tokens of earlier responses with each request, so that each read includes all earlier
 * writes. Parallel requests return one token each, and the shop merges them.
 */
export class SessionClient extends FrontDoorClient {
  private tokens: readonly string[] = [];

  override async send(call: Call): Promise<ShopResponse> {
    let length = 0;
    const sent = this.tokens
      .slice(0, maxTokens)
      .filter((token) => (length += token.length) <= maxHeaderLength);
    const session = sent.length === 0 ? {} : { 'x-session': sent.join(', ') };
    // The primary has the writes of the tokens that must wait for a later request.
    const level = this.tokens.length > sent.length ? { 'x-consistency': 'strong' } : {};
    const response = await super.send({ ...call, headers: { ...session, ...call.headers, ...level } });
    const token = response.headers.get('x-session');
    if (token !== null) this.tokens = [...this.tokens.filter((known) => !sent.includes(known)), token];
    if (isSessionLost(response.body)) this.tokens = [];
    return response;
  }
}

/** A failover has lost writes of the session. The request had no effect, and the next one begins a new session. */
export function isSessionLost(body: unknown): boolean {
  return problemSchema.safeParse(body).data?.code === 'session-lost';
}
