import { randomUUID } from 'node:crypto';
import { accountSchema, Customer, ShopClient, type Answer, type Product } from '../../e2e/shop-client.js';
import { waitUntil } from '../../e2e/wait-until.js';

export const protocols = ['saga', 'tcc', '2pc', '3pc'] as const;
const openingMinor = 1_000_000_000;
const patientMs = 120_000;
const strong = { headers: { 'x-consistency': 'strong' } };

interface Deal {
  readonly customer: Customer;
  readonly path: string;
  readonly protocol: string;
  /** What the customer was told. */
  readonly status: string;
  readonly sku?: string;
  readonly toAccountId?: string;
  readonly amountMinor: number;
}

/** Repeats a request until its status is one of these. */
export function insist(send: () => Promise<Answer>, statuses: readonly number[]): Promise<Answer> {
  let last = '';
  const attempt = async () => {
    const answer = await send().catch(() => undefined);
    last = answer?.text ?? 'no response';
    return statuses.includes(answer?.status ?? 0) ? answer : undefined;
  };
  return waitUntil('a final answer', patientMs, attempt, () => last);
}

/** A client without a session, which a failover could lose. */
const anew = ({ baseUrl, token }: Customer): ShopClient => new ShopClient(baseUrl, token);

/** Customers who order and transfer under all protocols, repeat each request until it has ended, and keep books. */
export class Traders {
  readonly deals: Deal[] = [];
  private isStopped = false;
  private working: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly customers: readonly Customer[],
    private readonly products: readonly Product[],
  ) {}

  static async start(url: string, adminToken: string, count = 8): Promise<Traders> {
    const admin = new ShopClient(url, adminToken);
    const customers = await Promise.all(
      Array.from({ length: count }, () => Customer.open(url, openingMinor)),
    );
    const products: Product[] = [];
    while (products.length < count) {
      const body = {
        sku: `T-${randomUUID().slice(0, 8).toUpperCase()}`,
        name: 'Traded',
        priceMinor: 100,
        available: 1e6,
      };
      await insist(() => admin.call('POST', '/control/products', { body }), [201]);
      products.push(body);
    }
    const traders = new Traders(customers, products);
    traders.working = Promise.all(customers.map((_, index) => traders.trade(index)));
    traders.working.catch(() => undefined);
    return traders;
  }

  /** Resolves when orders and transfers of every protocol have been confirmed since the call. */
  async untilAllSucceed(): Promise<void> {
    const from = this.deals.length;
    const kinds = () =>
      new Set(
        this.deals
          .slice(from)
          .flatMap(({ status, protocol, sku }) =>
            status === 'CONFIRMED' ? `${protocol} ${sku === undefined}` : [],
          ),
      );
    await waitUntil(
      'deals of all kinds',
      patientMs,
      () => kinds().size === 2 * protocols.length || undefined,
      () => [...kinds()].join(),
    );
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.working;
  }

  /** The deals whose status is no longer the one that their customer was told, and the sums that are wrong. */
  async audit(): Promise<{ changed: string[]; wrongSums: string[] }> {
    const changed: string[] = [];
    const expected = new Map<string, number>();
    const add = (name: string | undefined, amount: number) =>
      expected.set(name ?? '', (expected.get(name ?? '') ?? 0) + amount);
    const recount = async ({ customer, path, status, sku, toAccountId, amountMinor }: Deal) => {
      const now = (
        (await insist(() => anew(customer).get(path, strong), [200, 404])).body as { status: unknown }
      ).status;
      if (now !== status) changed.push(`${path} was ${status}, and is ${String(now)}`);
      if (now !== 'CONFIRMED') return;
      add(customer.accountId, -amountMinor);
      add(sku ?? toAccountId, sku === undefined ? amountMinor : -1);
    };
    for (let first = 0; first < this.deals.length; first += 16)
      await Promise.all(this.deals.slice(first, first + 16).map(recount));
    const found = new Map<string, number>();
    for (const [index, customer] of this.customers.entries()) {
      const { sku, available } = this.products[index] as Product;
      const account = await insist(
        () => anew(customer).get(`/api/accounts/${customer.accountId}`, strong),
        [200],
      );
      found.set(customer.accountId, accountSchema.parse(account.body).balanceMinor - openingMinor);
      found.set(sku, (await anew(customer).product(sku, 'strong')).available - available);
    }
    const wrongSums = [...found].flatMap(([name, change]) =>
      change === (expected.get(name) ?? 0)
        ? []
        : `${name} has changed by ${change}, not by ${expected.get(name)}`,
    );
    return { changed, wrongSums };
  }

  private async trade(index: number): Promise<void> {
    const customer = this.customers[index] as Customer;
    for (let turn = index; !this.isStopped; turn += 1) {
      const protocol = protocols[turn % protocols.length] ?? 'saga';
      const isOrder = turn % 8 < 4;
      const { sku, priceMinor } = this.products[index] as Product;
      // Both accounts of a transfer belong to a pair, so that two waiting transactions do not hold up all others.
      const toAccountId = this.customers[index ^ 1]?.accountId ?? '';
      const [route, body] = isOrder
        ? ['/api/orders', { items: [{ sku, quantity: 1 }], protocol }]
        : ['/api/transfers', { toAccountId, amountMinor: 7, protocol }];
      const headers = { 'idempotency-key': randomUUID() };
      const answer = await insist(
        () => anew(customer).call('POST', route, { body, headers }),
        [201, 409, 422],
      );
      this.deals.push({
        customer,
        protocol,
        path: answer.headers.get('location') ?? answer.text,
        status: answer.status === 201 ? 'CONFIRMED' : 'REJECTED',
        ...(isOrder ? { sku, amountMinor: priceMinor } : { toAccountId, amountMinor: 7 }),
      });
    }
  }
}
