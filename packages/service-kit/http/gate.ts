import { request as sendRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { GateChange } from '#contract/gate.js';

/** Requests that read or change customers' data. Calls between the services pass, so that orders in flight can end. */
const isGated = ({ url, routeOptions }: FastifyRequest): boolean =>
  url.startsWith('/api/') || routeOptions.config.waitsAtGate === true;
const drainPollMs = 2;

/** Holds requests before any of their work, while `tristate evolve` replaces this process. */
export class Gate {
  private current: GateChange = { state: 'open' };
  private waiting: (() => void)[] = [];
  private expiry: NodeJS.Timeout | undefined;

  /** @param inFlight requests that have passed the gate, and have not ended */
  constructor(private readonly inFlight: () => number) {}

  /** Calls `next` when the request may pass. Never calls it for a request that is forwarded. */
  pass(request: FastifyRequest, reply: FastifyReply, next: () => void): void {
    const { current } = this;
    if (current.state === 'open' || !isGated(request)) return next();
    if (current.state === 'forwarding') return forward(request.raw, reply.hijack().raw, current.port);
    this.waiting.push(() => {
      if (!request.raw.socket.destroyed) this.pass(request, reply, next);
    });
  }

  /** @returns whether the gate is still in this state, and for `closed` also has no request in flight */
  async change(change: GateChange): Promise<boolean> {
    this.current = change;
    clearTimeout(this.expiry);
    for (const decide of this.waiting.splice(0)) decide();
    if (change.state !== 'closed') return true;
    // Reopen after a timeout, in case the launcher that closed the gate has crashed. This is safe, because the database
    // itself rejects writes to data that has moved.
    this.expiry = setTimeout(() => void this.change({ state: 'open' }), change.forMs).unref();
    while (this.current === change && this.inFlight() > 0) await delay(drainPollMs);
    return this.current === change;
  }
}

function forward(request: IncomingMessage, response: ServerResponse, port: number): void {
  const { method, url: path } = request;
  const headers = { ...request.headers, connection: 'close' };
  const forwarded = sendRequest(
    { host: '127.0.0.1', port, method, path, headers, agent: false },
    (answer) => {
      const { connection: _, ...answerHeaders } = answer.headers;
      response.writeHead(answer.statusCode ?? 502, answerHeaders);
      answer.on('error', () => response.destroy()).pipe(response);
    },
  );
  // The outcome is unknown, and nginx reports it as such.
  forwarded.on('error', () => response.destroy());
  request.pipe(forwarded);
}
