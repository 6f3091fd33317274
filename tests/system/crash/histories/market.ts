/** The traffic of one round: orders and transfers, while products, prices and accounts change. */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { Connection } from '../../../support/customer/connection.js';
import type { Deal } from '../../../support/customer/deal.js';
import { atomicProtocols, defaultPlan } from '../../../support/customer/plan.js';
import type { TestCustomer } from '../../../support/customer/test-customer.js';
import type { Choices } from '../choices.js';
import type { CheckedShop } from './checked-shop.js';

const changeIntervalMs = 700;
/** Customers choose among the latest products, so that they compete. */
const offeredProducts = 4;
/** The balance of a new account. It pays for a few orders. */
const smallBalanceMinor = 2_500;

export class Market {
  /** The last sku is announced: customers ask for it, but the product is created only with the next change. */
  private readonly skus = [newSku()];
  private readonly operator: Connection;
  private readonly stopping = new AbortController();
  private work: Promise<unknown> = Promise.resolve();

  /** @param inventoryPrimary the server on which prices are changed. The API has no route for that. */
  constructor(
    private readonly shop: CheckedShop,
    private readonly customer: TestCustomer,
    private readonly choices: Choices,
    private readonly inventoryPrimary: string,
  ) {
    this.operator = new Connection(() => shop.url, defaultPlan, customer.history);
  }

  async open(): Promise<void> {
    await this.createProduct(100_000);
    const buyers = this.customer.accounts.map((_, payerIndex) => this.keepDealing(payerIndex));
    this.work = Promise.all([...buyers, this.keepChanging(), this.joinAsNewCustomer()]);
    // Avoid an unhandled rejection. `close` rethrows the error.
    this.work.catch(() => undefined);
  }

  /** Begins nothing new, and waits for the requests in flight. */
  async close(): Promise<void> {
    this.stopping.abort();
    await this.work;
  }

  private async joinAsNewCustomer(): Promise<void> {
    await delay(this.choices.below(3_000));
    const account = await this.customer.register(smallBalanceMinor);
    await this.keepDealing(this.customer.accounts.indexOf(account));
  }

  private async keepDealing(payerIndex: number): Promise<void> {
    const { customer, stopping } = this;
    while (!stopping.signal.aborted) {
      const deal = await this.tryDeal(payerIndex);
      await customer.readEffects(deal);
      // A customer who waits for one blocked deal would meet no other protocol during a fault.
      await customer.finish(deal, undefined, AbortSignal.any([stopping.signal, AbortSignal.timeout(3_000)]));
      if (this.choices.chance(0.02)) await deal.payer.connection.logIn();
    }
  }

  private tryDeal(payerIndex: number): Promise<Deal> {
    const { choices, customer } = this;
    const protocol = this.shop.configuration.stage === 10 ? choices.pick(atomicProtocols) : undefined;
    if (choices.chance(0.3)) {
      const { id: toAccountId } = choices.pick(customer.accounts.filter((_, index) => index !== payerIndex));
      return customer.tryTransfer({ toAccountId, amountMinor: 1 + choices.below(900), protocol }, payerIndex);
    }
    const offered = [this.skus[0], ...this.skus.slice(-offeredProducts)];
    const skus = new Set([choices.pick(offered), ...(choices.chance(0.3) ? [choices.pick(offered)] : [])]);
    const items = Array.from(skus, (sku) => ({ sku, quantity: 1 + choices.below(3) }));
    return customer.tryOrder({ items, protocol }, payerIndex);
  }

  private async keepChanging(): Promise<void> {
    const { choices } = this;
    while (!this.stopping.signal.aborted) {
      await delay(choices.below(2 * changeIntervalMs));
      if (choices.chance(0.3))
        await this.changePrice(choices.pick(this.skus.slice(0, -1).slice(-offeredProducts)));
      else await this.createProduct(choices.pick([3, 8, 100_000]));
    }
  }

  private async createProduct(available: number): Promise<void> {
    const body = { sku: this.skus.at(-1), name: 'New product', priceMinor: this.drawPrice(), available };
    const headers = { authorization: `Bearer ${this.shop.adminToken}` };
    await this.operator.insist({ path: '/control/products', body, headers });
    this.skus.push(newSku());
  }

  private async changePrice(sku: string): Promise<void> {
    const { shop } = this;
    const [priceMinor, startedAtMs] = [this.drawPrice(), performance.now()];
    const database = shop.configuration.stage === 10 ? 'inventory' : 'shop';
    const update = `UPDATE inventory.products SET price_minor = ${priceMinor} WHERE sku = '${sku}' RETURNING sku`;
    const rows = await shop.sql(this.inventoryPrimary, database, update).catch(() => []);
    const period = { startedAtMs, endedAtMs: performance.now() };
    // The superuser's session does not wait for replicas, so a failover may lose the price in every mode.
    this.customer.history.events.push({
      kind: 'price',
      sku,
      priceMinor,
      isCertain: rows.length > 0,
      ...period,
    });
  }

  private drawPrice(): number {
    return 100 + this.choices.below(900);
  }
}

function newSku(): string {
  return `NEW-${randomUUID().slice(0, 8).toUpperCase()}`;
}
