import { subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';

/** A request for a new order, with the status of its response. */
export interface OrderRequest {
  readonly key: string;
  readonly body: string;
  readonly status: number;
  readonly isKeyRefused: boolean;
}

/**
 * Appends each `OrderRequest` of this process to `file`, as a line of JSON. It listens to Node's HTTP server, so it
 * sees what the customer has sent before a bug can change the request.
 */
export function recordRequests(file: string): void {
  subscribe('http.server.request.start', (message) => {
    const { request, response } = message as { request: IncomingMessage; response: ServerResponse };
    if (request.method !== 'POST' || request.url !== '/api/orders') return;
    const push = request.push.bind(request);
    const end = response.end.bind(response);
    let body = '';
    request.push = (chunk: Buffer | null): boolean => {
      body += chunk?.toString() ?? '';
      return push(chunk);
    };
    response.end = (...args: unknown[]): ServerResponse => {
      const key = request.headers['idempotency-key'];
      const isKeyRefused = String(args[0]).includes('idempotency-key-reused');
      appendFileSync(file, `${JSON.stringify({ key, body, status: response.statusCode, isKeyRefused })}\n`);
      return Reflect.apply(end, response, args) as ServerResponse;
    };
  });
}
