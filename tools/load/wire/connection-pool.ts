import type { ConnectionOptions } from 'node:tls';
import { clientAddress } from '../load-plan.js';
import { LoadConnection, type ConnectionEnd, type ConnectionEvents } from './load-connection.js';
import type { ResponseHead, ResponseReader } from './response-reader.js';
import type { LossKind, TimedRequest } from './timed-request.js';
import { WaitingLine } from './waiting-line.js';

export interface PoolPlan {
  readonly host: string;
  /** Client n uses port n, and then again the first. */
  readonly ports: readonly number[];
  /** Maximum of connections for each client. */
  readonly limits: readonly number[];
  readonly timeoutMs: number;
  readonly sharesAddress?: boolean;
  readonly tls?: ConnectionOptions | undefined;
  readonly newReader: () => ResponseReader;
  /** False for a request that could have its effect twice. By default, every request may be sent again. */
  readonly mayResend?: (request: TimedRequest) => boolean;
}

export interface PoolEvents {
  onSent(request: TimedRequest): void;
  onRetry(request: TimedRequest): void;
  /** The request has to wait, because its client may open no further connection. */
  onOverLimit?(request: TimedRequest): void;
  /** The connection is free again, and may already have the next request. */
  onAnswer(request: TimedRequest, head: ResponseHead, doneMs: number): void;
  onLoss(request: TimedRequest, kind: LossKind): void;
}

/**
 * Maximum of connections that a client opens at once. After a pause of the load tester, hundreds of requests
 * are due. Opening a connection for each would cost the server more than the requests, and existing
 * connections are free sooner.
 */
const maxOpening = 8;

interface Client {
  readonly line: WaitingLine<TimedRequest>;
  /** The most recently used connection is used first, so that the server can close the others. */
  readonly idle: LoadConnection[];
  readonly limit: number;
  open: number;
  opening: number;
}

/**
 * Keep-alive connections of all clients. A request uses an idle connection of its client, or opens one up to
 * the limit, or waits. Clients do not share connections: during an overload this would open and close them
 * constantly, at the expense of the measured server.
 */
export class ConnectionPool {
  private readonly clients: readonly Client[];
  private readonly connections = new Set<LoadConnection>();
  /** Retried requests, which a new connection sends first. */
  private readonly firsts = new Map<LoadConnection, TimedRequest>();
  private waiting = 0;
  private closing = false;

  constructor(
    private readonly plan: PoolPlan,
    private readonly render: (request: TimedRequest) => string,
    private readonly events: PoolEvents,
    private readonly now: () => number,
  ) {
    this.clients = plan.limits.map((limit) => ({
      line: new WaitingLine<TimedRequest>(),
      idle: [],
      limit,
      open: 0,
      opening: 0,
    }));
  }

  /** Requests without a response, including waiting ones. */
  get inFlight(): number {
    let count = this.waiting + this.firsts.size;
    for (const { request } of this.connections) if (request !== undefined) count += 1;
    return count;
  }

  /** True if a request of this client would not have to wait for the end of another request. */
  canSendAtOnce(number: number): boolean {
    const { idle, line, open, opening, limit } = this.of(number);
    return idle.length > 0 || open - opening + line.length < limit;
  }

  submit(request: TimedRequest): void {
    const client = this.of(request.client);
    const idle = client.idle.pop();
    if (idle !== undefined) {
      this.send(idle, request);
      return;
    }
    client.line.push(request);
    this.waiting += 1;
    if (client.open - client.opening + client.line.length > client.limit) this.events.onOverLimit?.(request);
    this.openWhatIsNeeded(request.client, client);
  }

  /** Ends requests after their timeout. Call this at intervals. */
  sweep(): void {
    const oldest = this.now() - this.plan.timeoutMs;
    for (const connection of this.connections)
      if (connection.request !== undefined && connection.request.startMs < oldest)
        connection.close('timeout');
    for (const [connection, { startMs }] of this.firsts) if (startMs < oldest) connection.close('connect');
    for (const { line } of this.clients)
      while (line.first !== undefined && line.first.startMs < oldest) {
        const request = line.shift();
        this.waiting -= 1;
        if (request !== undefined) this.events.onLoss(request, 'not-sent');
      }
  }

  close(): void {
    this.closing = true;
    for (const connection of this.connections) connection.close();
  }

  private of(client: number): Client {
    const found = this.clients[client];
    if (found === undefined) throw new Error(`there is no client ${client}`);
    return found;
  }

  private openWhatIsNeeded(number: number, client: Client): void {
    while (client.line.length > client.opening && client.opening < maxOpening && client.open < client.limit)
      this.open(number, client);
  }

  private open(number: number, client: Client): LoadConnection {
    const { host, ports, sharesAddress, timeoutMs, tls, newReader } = this.plan;
    const port = ports[number % ports.length] ?? 0;
    const localAddress =
      this.clients.length > 1 && !sharesAddress ? { localAddress: clientAddress(number) } : {};
    client.opening += 1;
    client.open += 1;
    const events: ConnectionEvents = {
      onOpen: () => {
        client.opening -= 1;
        this.free(connection);
        if (!this.closing) this.openWhatIsNeeded(number, client);
      },
      onAnswer: (_, request, head) => {
        const doneMs = this.now();
        if (!head.closes) this.free(connection);
        // The deadline may have passed since the last sweep.
        if (doneMs - request.startMs > timeoutMs) this.events.onLoss(request, 'timeout');
        else this.events.onAnswer(request, head, doneMs);
      },
      onEnd: (_, end) => this.onEnd(connection, end),
    };
    const connection = new LoadConnection({ host, port, tls, ...localAddress }, number, events, newReader());
    this.connections.add(connection);
    return connection;
  }

  private free(connection: LoadConnection): void {
    if (this.closing) {
      connection.close();
      return;
    }
    const client = this.of(connection.client);
    const first = this.firsts.get(connection);
    this.firsts.delete(connection);
    const next = first ?? client.line.shift();
    if (next === undefined) {
      client.idle.push(connection);
      return;
    }
    if (first === undefined) this.waiting -= 1;
    this.send(connection, next);
  }

  private send(connection: LoadConnection, request: TimedRequest): void {
    request.sentMs = this.now();
    connection.send(request, this.render(request));
    this.events.onSent(request);
  }

  private onEnd(connection: LoadConnection, { request, kind, isStale }: ConnectionEnd): void {
    this.connections.delete(connection);
    const number = connection.client;
    const client = this.of(number);
    client.open -= 1;
    if (kind === 'connect') client.opening -= 1;
    const idleAt = client.idle.indexOf(connection);
    if (idleAt !== -1) client.idle.splice(idleAt, 1);
    const first = this.firsts.get(connection);
    this.firsts.delete(connection);
    if (this.closing) return;
    if (request !== undefined && isStale && !request.isRetry && this.plan.mayResend?.(request) !== false)
      this.retry(client, request);
    else if (request !== undefined) this.events.onLoss(request, kind);
    else if (first !== undefined) this.events.onLoss(first, kind);
    else if (kind === 'connect') this.loseFirstWaiting(client);
    this.openWhatIsNeeded(number, client);
  }

  /**
   * RFC 9112, section 9.3.1: a server may close an idle connection while a request is in flight. An idempotent
   * request, such as a GET or an order with its idempotency key, is retried once, on a connection that was not idle.
   */
  private retry(client: Client, request: TimedRequest): void {
    request.isRetry = true;
    this.events.onRetry(request);
    this.firsts.set(this.open(request.client, client), request);
  }

  /** A new connection is opened for a waiting request. If that fails, the request fails. */
  private loseFirstWaiting(client: Client): void {
    const request = client.line.shift();
    if (request === undefined) return;
    this.waiting -= 1;
    this.events.onLoss(request, 'connect');
  }
}
