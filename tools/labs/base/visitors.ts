import { randomUUID } from 'node:crypto';

import {
  headerNamed,
  HttpConnection,
  type HttpOutcome,
  type HttpRequest,
} from '#hosts/observe/http-connection.js';
import { CustomerSession } from '#client/customer-session.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import type { LoadPlan } from '#load/load-plan.js';
import type { Ending, Kind } from './tally.js';

const degraded = headerNamed('x-degraded');

interface VisitorsPlan {
  readonly customers: number;
  readonly maxConnections: number;
  readonly deadlineMs: number;
  /** Number of product pages for each order. */
  readonly pagesPerOrder: number;
}

export interface Visit {
  readonly kind: Kind;
  readonly ending: Ending;
  readonly latencyMs: number;
}

/** Visitors who read product pages and place orders, over keep-alive connections. */
export class Visitors {
  private readonly client: FrontDoorClient;
  private readonly free: HttpConnection[] = [];
  private closed = false;
  private connections = 0;
  private visits = 0;
  private tokens: string[] = [];
  private skus: string[] = [];

  constructor(
    private readonly url: string,
    private readonly plan: VisitorsPlan,
  ) {
    this.client = new FrontDoorClient(url);
  }

  async open(): Promise<void> {
    this.skus = (await listPlentifulProducts(this.client, 1)).map(({ sku }) => sku);
    for (let count = 0; count < this.plan.customers; count++) {
      // One at a time, since each costs a password hash.
      const customer = await CustomerSession.open(this.client, { name: 'lab' });
      this.tokens.push(await customer.bearerToken());
    }
  }

  /** Sends the next request of the mix, or one of that kind, and waits until the deadline at most. */
  async visit(only?: Kind): Promise<Visit> {
    const number = (this.visits += 1);
    const kind: Kind = only ?? (number % (this.plan.pagesPerOrder + 1) === 0 ? 'order' : 'page');
    const connection = this.take();
    if (connection === undefined) return { kind, ending: 'timeout', latencyMs: this.plan.deadlineMs };
    const startedAtMs = performance.now();
    const outcome = await connection.request(kind === 'order' ? this.order(number) : this.page(number));
    const latencyMs = performance.now() - startedAtMs;
    this.free.push(connection);
    return { kind, ending: endingOf(kind, outcome, latencyMs > this.plan.deadlineMs), latencyMs };
  }

  /** The same requests, for the load tester. */
  toLoadRequests(): Pick<LoadPlan, 'kinds' | 'clients' | 'clientHeaders'> {
    const paths = this.skus.map((_, number) => this.page(number).path);
    const bodies = this.skus.map((_, number) => this.orderBody(number));
    const kinds = [
      { name: 'order', weight: 1, method: 'POST', paths: ['/api/orders'], bodies, expected: [201, 202] },
      { name: 'page', weight: this.plan.pagesPerOrder, method: 'GET', paths, expected: [200] },
    ] as const;
    return {
      kinds: kinds.filter(({ weight }) => weight > 0),
      clients: this.tokens.length,
      clientHeaders: this.tokens.map((token) => `Authorization: Bearer ${token}`),
    };
  }

  get isClosed(): boolean {
    return this.closed;
  }

  /** Also ends the loads of the visitors. */
  close(): void {
    this.closed = true;
    for (const connection of this.free) connection.close();
  }

  private take(): HttpConnection | undefined {
    const free = this.free.pop();
    if (free !== undefined || this.connections >= this.plan.maxConnections) return free;
    this.connections += 1;
    return new HttpConnection(new URL(this.url), this.plan.deadlineMs);
  }

  private orderBody(number: number): string {
    const [one = '', other = ''] = [
      this.skus[number % this.skus.length],
      this.skus[(number * 7 + 1) % this.skus.length],
    ];
    return JSON.stringify({ items: [...new Set([one, other])].map((sku) => ({ sku, quantity: 1 })) });
  }

  private order(number: number): HttpRequest {
    return {
      method: 'POST',
      path: '/api/orders',
      headers: {
        'Content-Type': 'application/json',
        'Idempotency-Key': randomUUID(),
        Authorization: `Bearer ${this.tokens[number % this.tokens.length] ?? ''}`,
      },
      body: this.orderBody(number),
    };
  }

  private page(number: number): HttpRequest {
    return {
      method: 'GET',
      path: `/api/products/${this.skus[number % this.skus.length] ?? ''}`,
      headers: {},
    };
  }
}

function endingOf(kind: Kind, outcome: HttpOutcome, late: boolean): Ending {
  if (late) return 'timeout';
  if (outcome.kind === 'lost') return outcome.reason.startsWith('no answer') ? 'timeout' : 'failed';
  const { status, head, body } = outcome;
  if (status === 202) return 'pending';
  if (status === 429 || (status === 503 && body.includes('"overloaded"'))) return 'refused';
  if (status !== (kind === 'order' ? 201 : 200)) return 'failed';
  return degraded(head) === undefined ? 'good' : 'degraded';
}
