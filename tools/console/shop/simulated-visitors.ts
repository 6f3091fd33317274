import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { outcomeOf, type Outcome } from '#contract/console/attempt-outcome.js';
import type { Customers } from './customers.js';
import { describeAttempt, placeAttempt } from './place-attempt.js';
import type { SalesTally } from './sales-tally.js';

/** 12 requests a second: an audience can still follow single dots. */
const requestsPerSecond = 12;
const intervalMs = 1_000 / requestsPerSecond;
const mix = ['read', 'read', 'search', 'read', 'read', 'order'] as const;
const sku = 'MUG-BLU-1';
/** A page renews the traffic every second. */
const leaseMs = 3_000;
const maxInFlight = 50;
const readTimeoutMs = 2_400;
const retryMs = 500;
const maxAttempts = 40;
/** The money of an account lasts longer than this. */
const accountMs = 30 * 60_000;

/** A light load for the screens Topology and Grow. It has the same rate for any number of pages, and ends with the last one. */
export class SimulatedVisitors {
  private timer: NodeJS.Timeout | undefined;
  private endsAtMs = 0;
  private ticks = 0;
  private inFlight = 0;

  constructor(
    private readonly frontDoor: Pick<FrontDoorClient, 'call'>,
    private readonly customers: Pick<Customers, 'of'>,
    private readonly sales: SalesTally,
  ) {}

  /** Starts the requests, or continues them for some seconds. */
  renew(): void {
    this.endsAtMs = performance.now() + leaseMs;
    this.timer ??= setInterval(() => this.tick(), intervalMs);
  }

  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private tick(): void {
    if (performance.now() > this.endsAtMs) return this.stop();
    this.ticks += 1;
    if (this.ticks % requestsPerSecond === 0) this.sales.endSecond();
    if (this.inFlight >= maxInFlight) return;
    this.inFlight += 1;
    // Without a shop no account opens.
    void this.visit(mix[this.ticks % mix.length] ?? 'read')
      .catch(() => this.sales.countRequest('failure'))
      .finally(() => (this.inFlight -= 1));
  }

  private async visit(kind: (typeof mix)[number]): Promise<void> {
    if (kind === 'order') return this.order();
    const path = kind === 'read' ? `/api/products/${sku}` : '/api/products?query=mug';
    const answer = await this.frontDoor.call({ method: 'GET', path, timeoutMs: readTimeoutMs });
    this.sales.countRequest(outcomeOf({ ...describeAttempt(answer), afterMs: 0 }));
  }

  /** At stages 8 and 9, only a retry completes an order that a fault has interrupted. */
  private async order(): Promise<void> {
    const id = `simulated-${Math.floor(Date.now() / accountMs)}`;
    const customer = await this.customers.of({ id, role: 'visitor' });
    const order = { key: randomUUID(), items: [{ sku, quantity: 1 }] };
    let outcome: Outcome | undefined;
    for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
      outcome = outcomeOf(await placeAttempt(customer, order, `visitor-${order.key}`), outcome);
      this.sales.countRequest(outcome);
      if (outcome === 'success') this.sales.countSimulatedOrder();
      if (outcome !== 'timeout') return;
      await delay(retryMs, undefined, { ref: false });
    }
  }
}
