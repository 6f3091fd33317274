import { CustomerSession } from '#client/customer-session.js';
import { Failure } from '#client/failure.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import type { Account } from '#client/open-account.js';
import { listPlentifulProducts } from '#client/products.js';

/** An order that was confirmed, and the version of its account that it made. */
export interface ConfirmedOrder {
  readonly version: number;
  readonly id: string;
}

const openingBalanceMinor = 100_000_000_000;

/**
 * An account with a single writer, whose orders all cost the same. The balance therefore tells the number of orders,
 * and this number is the version that a reader saw.
 */
export class ObservedAccount {
  /** Number of confirmed orders; `latestOrder` is the last of them. */
  version = 0;
  latestOrder: ConfirmedOrder | undefined;
  /** Time of the confirmation, of the monotonic clock. */
  writtenAtMs = performance.now();
  private bearer = '';

  private constructor(
    private readonly session: CustomerSession<Account>,
    readonly sku: string,
    private readonly priceMinor: number,
  ) {}

  /** Opens `count` accounts, which order the cheapest products with enough stock. */
  static async open(client: FrontDoorClient, count: number): Promise<ObservedAccount[]> {
    const products = (await listPlentifulProducts(client))
      .filter(({ priceMinor }) => priceMinor > 0)
      .sort((one, other) => one.priceMinor - other.priceMinor);
    const accounts: ObservedAccount[] = [];
    for (let index = 0; index < count; index++) {
      const product = products[index % products.length];
      if (product === undefined) throw new Failure('No product of the shop has enough stock.');
      const session = await CustomerSession.open(client, { name: 'reader', openingBalanceMinor });
      const account = new ObservedAccount(session, product.sku, product.priceMinor);
      await account.renewLogIn();
      accounts.push(account);
    }
    return accounts;
  }

  get id(): string {
    return this.session.customer.id;
  }

  /** The keys that an order writes: the balance of the account, and its orders. */
  get balanceKey(): string {
    return `balance of ${this.session.customer.owner}`;
  }

  get ordersKey(): string {
    return `orders of ${this.session.customer.owner}`;
  }

  get token(): string {
    return this.bearer;
  }

  confirmed(order: ConfirmedOrder): void {
    this.version = order.version;
    this.latestOrder = order;
    this.writtenAtMs = performance.now();
  }

  /** Sets the version after a failover that has lost orders. */
  goBackTo(version: number): void {
    this.version = version;
    this.latestOrder = undefined;
  }

  async renewLogIn(): Promise<void> {
    this.bearer = await this.session.bearerToken();
  }

  /** Number of orders that lead to this balance; Infinity if no number does. */
  versionOf(balanceMinor: number): number {
    const version = (openingBalanceMinor - balanceMinor) / this.priceMinor;
    return Number.isInteger(version) && version >= 0 ? version : Infinity;
  }
}
