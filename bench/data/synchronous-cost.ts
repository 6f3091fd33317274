import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import type { SynchronousMode } from '#contract/choices.js';
import { OrderMeasure } from '../order/order-measure.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { sumOf } from '../sum-of-counts.js';
import type { SynchronousRound } from './data-result.js';

const protocol = 'saga';

/**
 * Orders of the shop and of pgbench, with asynchronous replication, and with commits that wait until a
 * replica shows them.
 */
export class SynchronousCost {
  /** Of all orders, by status. */
  statuses: Record<string, number> = {};

  private constructor(
    private readonly control: ControlClient,
    private readonly orders: OrderMeasure,
    private readonly clients: number,
  ) {}

  static async prepare(shop: BenchShop, pgbench: string, clients: number): Promise<SynchronousCost> {
    const client = new FrontDoorClient(`http://127.0.0.1:${shop.port}`);
    const control = new ControlClient(client, shop.adminToken);
    return new SynchronousCost(control, await OrderMeasure.prepare(shop, pgbench), clients);
  }

  async warmUp(seconds: number): Promise<void> {
    await this.orders.placeOrders(protocol, this.clients, seconds);
  }

  async round(seconds: number): Promise<SynchronousRound> {
    const none = await this.underMode('none', seconds);
    const remoteApply = await this.underMode('remote_apply', seconds);
    return {
      shop: { none: none.shop, remoteApply: remoteApply.shop },
      pgbench: { none: none.pgbench, remoteApply: remoteApply.pgbench },
    };
  }

  close(): void {
    this.orders.close();
  }

  private async underMode(
    mode: SynchronousMode,
    seconds: number,
  ): Promise<{ shop: number; pgbench: number }> {
    await this.control.database.setSynchronous(mode);
    const pgbench = await this.orders.runLimit(protocol, this.clients, seconds);
    const { perSecond, statuses } = await this.orders.placeOrders(protocol, this.clients, seconds);
    this.statuses = sumOf([this.statuses, statuses]);
    return { shop: perSecond, pgbench };
  }
}
