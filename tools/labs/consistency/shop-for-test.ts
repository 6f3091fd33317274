import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

import type { Cluster } from '#client/database-client.js';
import { Problem } from '#contract/errors/problem.js';
import type { Order } from '#contract/order/schemas.js';

interface Reply {
  readonly status: number;
  readonly body: unknown;
  readonly readFrom?: string;
}

/** An account's order, or how it was opened. */
interface Entry {
  readonly id: string;
  readonly atMs: number;
  readonly balanceMinor: number;
}

const priceMinor = 700;
const mug = { sku: 'MUG', name: 'Mug', priceMinor, available: 1_000_000 };
const catalogue = { items: [mug], page: 1, pageSize: 100, total: 1 };

const replica = { name: 'replica', role: 'replica', lsn: '0/5', lagBytes: 0, lagMs: 0 } as const;
const cluster: Cluster = {
  name: '',
  failover: 'database-failover',
  epoch: 1,
  primary: 'primary',
  phase: 'steady',
  mode: 'hot',
  synchronous: 'none',
  synchronousReplicas: 0,
  leaseLeftMs: 1_000,
  members: [{ ...replica, synchronous: false, delayMs: 0 }],
  lags: [],
  history: [],
};

const orderOf = (id: string): Order => ({
  id,
  status: 'CONFIRMED',
  protocol: 'tcc',
  items: [{ sku: mug.sku, quantity: 1 }],
  totalMinor: priceMinor,
  createdAt: '2026-01-01T00:00:00Z',
});

/** A shop in one process, with a primary and a lagging replica. It can violate the guarantees of a level. */
export class ShopForTest {
  /** Lag of the replica, by the id of the lag; the latest applies. */
  readonly lags = new Map<string, number>();
  /** A level whose reads go to the replica, in violation of its guarantee. */
  broken: string | undefined;
  /** Number of next orders that are placed without a response. */
  answersToLose = 0;
  /** Number of next reads that are rejected, as after a failover that lost writes of the session. */
  sessionsToLose = 0;
  private readonly accounts = new Map<string, Entry[]>();
  /** Of the accounts, by their owners. */
  private readonly ids = new Map<string, string>();
  private readonly keys = new Map<string, Entry>();
  private readonly server: Server;
  private count = 0;

  constructor() {
    this.server = createServer((request, response) => {
      void this.answer(request).then((reply) => {
        if (reply === undefined) {
          response.destroy();
          return;
        }
        const text = JSON.stringify(reply.body);
        response.writeHead(reply.status, {
          'Content-Length': Buffer.byteLength(text),
          'X-Session': 'a token',
          ...(reply.readFrom !== undefined && { 'X-Read-From': reply.readFrom }),
        });
        response.end(text);
      });
    });
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** Undefined: the connection breaks. */
  private async answer(request: IncomingMessage): Promise<Reply | undefined> {
    const body = Number(request.headers['content-length'] ?? 0) > 0 ? await json(request) : undefined;
    const { pathname } = new URL(request.url ?? '', 'http://shop');
    if (pathname.startsWith('/control/')) return this.operate(`${request.method} ${pathname}`, body);
    if (request.method === 'POST') return this.write(pathname, request, body);
    if (pathname === '/api/products') return { status: 200, body: catalogue };
    return this.read(pathname, request);
  }

  private operate(call: string, body: unknown): Reply {
    if (call === 'GET /control/database/clusters') return { status: 200, body: { clusters: [cluster] } };
    if (call.startsWith('DELETE')) {
      this.lags.delete(call.split('/').at(-1) ?? '');
      return { status: 200, body: {} };
    }
    const id = `lag-${++this.count}`;
    const { lagMs, ttlMs } = body as { lagMs: number; ttlMs: number };
    this.lags.set(id, lagMs);
    return { status: 201, body: { id, member: 'replica', lagMs, ttlMs, leftMs: ttlMs } };
  }

  private write(path: string, { headers }: IncomingMessage, body: unknown): Reply | undefined {
    const { owner = '', openingBalanceMinor = 0 } = body as { owner?: string; openingBalanceMinor?: number };
    // A token is the id of its account.
    if (path === '/api/tokens') return { status: 201, body: { token: this.ids.get(owner) } };
    if (path === '/api/accounts') {
      const id = randomUUID();
      this.ids.set(owner, id);
      this.accounts.set(id, [{ id: '', atMs: -Infinity, balanceMinor: openingBalanceMinor }]);
      return { status: 201, body: { id, owner, balanceMinor: openingBalanceMinor } };
    }
    const log = this.accounts.get(headers.authorization?.slice('Bearer '.length) ?? '') ?? [];
    const key = headers['idempotency-key']?.toString() ?? '';
    let entry = this.keys.get(key);
    if (entry === undefined) {
      const balanceMinor = (log.at(-1)?.balanceMinor ?? 0) - priceMinor;
      entry = { id: randomUUID(), atMs: performance.now(), balanceMinor };
      log.push(entry);
      this.keys.set(key, entry);
      if (this.answersToLose-- > 0) return undefined;
    }
    return { status: 201, body: orderOf(entry.id) };
  }

  private read(path: string, { headers }: IncomingMessage): Reply {
    if (this.sessionsToLose > 0) {
      this.sessionsToLose -= 1;
      return { status: 409, body: new Problem('session-lost').toDetails() };
    }
    const level = headers['x-consistency']?.toString().split(';')[0];
    const late = (level === 'eventual' || level === this.broken) && ++this.count % 2 === 0;
    const upToMs = performance.now() - (late ? ([...this.lags.values()].at(-1) ?? 0) : 0);
    const readFrom = late ? 'replica' : 'primary';
    const [, , kind, id = ''] = path.split('/');
    if (kind === 'orders') {
      const order = [...this.keys.values()].find((one) => one.id === id && one.atMs <= upToMs);
      return order === undefined
        ? { status: 404, body: new Problem('not-found').toDetails(), readFrom }
        : { status: 200, body: orderOf(id), readFrom };
    }
    const entry = this.accounts.get(id)?.findLast(({ atMs }) => atMs <= upToMs);
    const owner = [...this.ids].find(([, account]) => account === id)?.[0];
    return { status: 200, body: { id, owner, balanceMinor: entry?.balanceMinor }, readFrom };
  }
}
