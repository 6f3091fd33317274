import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { CustomerSession } from '#client/customer-session.js';
import { describeAnswer, FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import { callUntilAnswered } from '#client/retry.js';

const pauseMs = 250;
/** For a call with all its retries. */
const timeoutMs = 300_000;
const openingBalanceMinor = 1_000_000_000;

/** One customer with one log-in, who orders one item after the other, and keeps her own books. */
export class RegularCustomer {
  /** The total of each confirmed order, by its id. */
  private readonly confirmed = new Map<string, number>();

  private constructor(
    private readonly session: CustomerSession,
    private readonly sku: string,
  ) {}

  static async open(url: string): Promise<RegularCustomer> {
    const frontDoor = new FrontDoorClient(url);
    const session = await CustomerSession.open(frontDoor, { timeoutMs, openingBalanceMinor });
    const [product] = await listPlentifulProducts(frontDoor, 1);
    return new RegularCustomer(session, product?.sku ?? '');
  }

  /** Orders before, during and after the work. @returns the longest time between two confirmed orders, as text */
  async orderDuring(work: () => Promise<unknown>): Promise<string> {
    assert.ok(await this.order(), 'the order before the work was rejected');
    const timesMs = [performance.now()];
    const working = { isDone: false };
    const keepOrdering = async (): Promise<void> => {
      while (!working.isDone) {
        if (await this.order()) timesMs.push(performance.now());
        await delay(pauseMs);
      }
    };
    await Promise.all([keepOrdering(), work().finally(() => (working.isDone = true))]);
    assert.ok(await this.order(), 'the order after the work was rejected');
    timesMs.push(performance.now());
    const stopMs = Math.max(...timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? 0)));
    return `${this.confirmed.size} orders kept, longest stop ${(stopMs / 1_000).toFixed(1)} s`;
  }

  /** Every confirmed order is there, and the account has paid for exactly these. */
  async requireAllOrders(): Promise<void> {
    for (const id of this.confirmed.keys())
      z.object({ status: z.literal('CONFIRMED') }).parse(await this.read(`/api/orders/${id}`));
    const account = await this.read(`/api/accounts/${await this.session.accountId()}`);
    const paidMinor = [...this.confirmed.values()].reduce((sum, totalMinor) => sum + totalMinor, 0);
    assert.equal(
      z.object({ balanceMinor: z.int() }).parse(account).balanceMinor,
      openingBalanceMinor - paidMinor,
    );
  }

  /** @returns false for a rejection, such as that of an order that was half done at the stop */
  private async order(): Promise<boolean> {
    const placed = await this.session.placeOrder({ items: [{ sku: this.sku, quantity: 1 }] }, { wait: true });
    if (placed.outcome === 'REJECTED') return false;
    assert.equal(placed.outcome, 'CONFIRMED', JSON.stringify(placed));
    this.confirmed.set(placed.id ?? '', placed.totalMinor ?? 0);
    return true;
  }

  private async read(path: string): Promise<unknown> {
    const call = { method: 'GET', path } as const;
    const { answer } = await callUntilAnswered(() => this.session.call(call), performance.now() + timeoutMs);
    assert.ok(answer.kind === 'answer' && answer.status === 200, `${path}: ${describeAnswer(answer)}`);
    return answer.body;
  }
}
