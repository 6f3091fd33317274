import { setTimeout as sleep } from 'node:timers/promises';
import { CustomerSession } from '#client/customer-session.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';

const protocols = ['saga', 'tcc', '2pc', '3pc', 'none'] as const;
const customerCount = 8;

/** Customers who order at a steady rate, with each protocol in turn. One has no money, so that transactions abort too. */
export class SteadyOrders {
  readonly outcomes: Record<string, number> = {};
  private isStopped = false;

  private constructor(
    private readonly solvent: readonly CustomerSession[],
    private readonly insolvent: CustomerSession,
    private readonly skus: readonly string[],
  ) {}

  static async prepare(frontDoor: FrontDoorClient): Promise<SteadyOrders> {
    return new SteadyOrders(
      await CustomerSession.openMany(frontDoor, customerCount - 1, { name: 'soak' }),
      await CustomerSession.open(frontDoor, { name: 'soak', openingBalanceMinor: 1 }),
      (await listPlentifulProducts(frontDoor)).map(({ sku }) => sku),
    );
  }

  get count(): number {
    return Object.values(this.outcomes).reduce((sum, orders) => sum + orders, 0);
  }

  /** Resolves after `stop`. Each customer has one order in flight, so a slow shop gets fewer than `perSecond`. */
  async run(perSecond: number): Promise<void> {
    const apartMs = (customerCount * 1_000) / perSecond;
    // Without a protocol, a rejected debit would lose the stock on purpose.
    const atomic = protocols.filter((protocol) => protocol !== 'none');
    await Promise.all([
      ...this.solvent.map((customer) => this.keepOrdering(customer, protocols, apartMs)),
      this.keepOrdering(this.insolvent, atomic, apartMs),
    ]);
  }

  stop(): void {
    this.isStopped = true;
  }

  private async keepOrdering(
    customer: CustomerSession,
    turns: readonly string[],
    apartMs: number,
  ): Promise<void> {
    await sleep(Math.random() * apartMs);
    for (let turn = 0; !this.isStopped; turn += 1) {
      const protocol = turns[turn % turns.length] ?? '';
      const items = [{ sku: this.skus[Math.floor(Math.random() * this.skus.length)] ?? '', quantity: 1 }];
      const [{ outcome }] = await Promise.all([customer.placeOrder({ items, protocol }), sleep(apartMs)]);
      const name = `${protocol} ${outcome}`;
      this.outcomes[name] = (this.outcomes[name] ?? 0) + 1;
    }
  }
}
