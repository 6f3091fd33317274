import { randomUUID } from 'node:crypto';
import { waitUntil } from '../e2e/wait-until.js';

const openingMinor = 100_000_000;
const customerCount = 6;
const ordersOneIn = 5;
const answerTimeoutMs = 30_000;
const auditTimeoutMs = 120_000;

interface Reply {
  readonly status: number;
  readonly body: {
    id?: string;
    token?: string;
    code?: string;
    totalMinor?: number;
    balanceMinor?: number;
    total?: number;
  };
}

interface Customer {
  readonly id: string;
  readonly token: string;
  /** `confirmedId`: the shop has answered 201 with this id. */
  readonly orders: { readonly key: string; readonly sku: string; confirmedId?: string | undefined }[];
}

/** Differences between what the customers were told and what the shop has. All are 0 in a correct shop. */
export interface Audit {
  readonly lostOrders: number;
  readonly doubledOrders: number;
  readonly missingMinor: number;
}

/** Customers who read and order at a fixed rate, never retry, and keep books of their own. */
export class SteadyCustomers {
  /** Status and code of each request that did not succeed. */
  readonly failures: string[] = [];
  requests = 0;
  maxLatencyMs = 0;
  private readonly customers: Customer[] = [];
  private readonly inFlight = new Set<Promise<void>>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly url: string) {}

  get confirmedOrders(): number {
    return this.customers
      .flatMap(({ orders }) => orders)
      .filter(({ confirmedId }) => confirmedId !== undefined).length;
  }

  async start(requestsPerSecond: number): Promise<void> {
    while (this.customers.length < customerCount) {
      const login = { owner: `steady-${randomUUID().slice(0, 8)}`, password: randomUUID() };
      const { id = '' } = await this.insist(() =>
        this.send('/api/accounts', {}, { ...login, openingBalanceMinor: openingMinor }),
      );
      const { token = '' } = await this.insist(() =>
        this.send('/api/tokens', { 'x-consistency': 'strong' }, login),
      );
      this.customers.push({ id, token, orders: [] });
    }
    this.timer = setInterval(() => {
      const request = this.visit(this.requests++).finally(() => this.inFlight.delete(request));
      this.inFlight.add(request);
    }, 1_000 / requestsPerSecond);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.inFlight);
  }

  /** Repeats each order under its key, which completes those without an outcome, and then checks the sums. */
  async audit(): Promise<Audit> {
    await this.stop();
    const found = { lostOrders: 0, doubledOrders: 0, missingMinor: 0 };
    for (const customer of this.customers) {
      let spentMinor = 0;
      for (const order of customer.orders) {
        const { id, totalMinor = 0, code } = await this.insist(() => this.order(customer, order), [409, 422]);
        if (order.confirmedId !== undefined && (id !== order.confirmedId || code !== undefined))
          found.lostOrders += 1;
        if (code === undefined) spentMinor += totalMinor;
      }
      const headers = { authorization: `Bearer ${customer.token}`, 'x-consistency': 'strong' };
      const { total = 0 } = await this.insist(() => this.send('/api/orders', headers));
      const { balanceMinor = 0 } = await this.insist(() =>
        this.send(`/api/accounts/${customer.id}`, headers),
      );
      found.doubledOrders += total - customer.orders.length;
      found.missingMinor += Math.abs(openingMinor - spentMinor - balanceMinor);
    }
    return found;
  }

  private async visit(number: number): Promise<void> {
    const customer = this.customers[number % customerCount] as Customer;
    const sku = `MUG-BLU-${1 + (number % 4)}`;
    const beganAtMs = performance.now();
    const order: Customer['orders'][number] = { key: randomUUID(), sku };
    const isOrder = number % ordersOneIn === 0;
    if (isOrder) customer.orders.push(order);
    const path = number % 2 === 0 ? `/api/products/${sku}` : '/api/products?pageSize=10';
    const { status, body } = await (isOrder ? this.order(customer, order) : this.send(path, {}));
    this.maxLatencyMs = Math.max(this.maxLatencyMs, performance.now() - beganAtMs);
    if (status === 201) order.confirmedId = body.id;
    else if (status !== 200) this.failures.push(`${status} ${body.code ?? ''}`.trim());
  }

  private order({ token }: Customer, { key, sku }: Customer['orders'][number]): Promise<Reply> {
    const headers = { authorization: `Bearer ${token}`, 'idempotency-key': key };
    return this.send('/api/orders', headers, { items: [{ sku, quantity: 1 }] });
  }

  private async insist(send: () => Promise<Reply>, accepted: readonly number[] = []): Promise<Reply['body']> {
    let last: Reply | undefined;
    const attempt = async (): Promise<Reply['body'] | undefined> => {
      last = await send();
      return [200, 201, ...accepted].includes(last.status) ? last.body : undefined;
    };
    return waitUntil('a final answer', auditTimeoutMs, attempt, () => JSON.stringify(last));
  }

  /** The status is 0 without a response. */
  private async send(path: string, headers: Record<string, string>, body?: object): Promise<Reply> {
    try {
      const response = await fetch(this.url + path, {
        headers: { ...headers, ...(body && { 'content-type': 'application/json' }) },
        ...(body && { method: 'POST', body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(answerTimeoutMs),
      });
      return { status: response.status, body: (await response.json()) as Reply['body'] };
    } catch (error) {
      return { status: 0, body: { code: String((error as Error).cause ?? error) } };
    }
  }
}
