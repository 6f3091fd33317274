import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { CustomerSession, type PlacedOrder } from '#client/customer-session.js';
import { describeAnswer, type FrontDoorClient } from '#client/front-door-client.js';
import type { Account } from '#client/open-account.js';
import { listPlentifulProducts } from '#client/products.js';
import { callUntilAnswered } from '#client/retry.js';
import { waitUntil } from '../e2e/wait-until.js';

/** The protocol `none` violates the invariants on purpose. */
const protocols = ['saga', 'tcc', '2pc', '3pc'];
const kinds = ['orders', 'transfers'] as const;
const pauseMs = 100;
/** For a call with all its retries. */
const timeoutMs = 180_000;
const openingBalanceMinor = 1_000_000_000;
const transferMinor = 7;

type Customer = CustomerSession<Account>;

interface Deal extends PlacedOrder {
  readonly kind: (typeof kinds)[number];
  readonly protocol: string;
  readonly payer: Customer;
  /** Only of a transfer. */
  readonly receiver: Customer | undefined;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

/**
 * One customer who orders, and one who sends money, for each protocol. They retry under the same idempotency key, and
 * keep books of their own.
 */
export class BusyCustomers {
  private readonly deals: Deal[] = [];
  /** Confirmed deals that the next read of the same session did not show. */
  private readonly unread: string[] = [];

  private constructor(
    private readonly customers: readonly Customer[],
    private readonly skus: readonly string[],
  ) {}

  static async open(frontDoor: FrontDoorClient): Promise<BusyCustomers> {
    const count = protocols.length * kinds.length;
    const customers = await CustomerSession.openMany(frontDoor, count, { timeoutMs, openingBalanceMinor });
    const products = await listPlentifulProducts(frontDoor, 1);
    return new BusyCustomers(
      customers,
      products.slice(0, count).map(({ sku }) => sku),
    );
  }

  get confirmed(): Deal[] {
    return this.deals.filter(({ outcome }) => outcome === 'CONFIRMED');
  }

  /** The longest time without a confirmation. */
  get writeGapMs(): number {
    const timesMs = this.confirmed.map(({ endedAtMs }) => endedAtMs);
    return Math.max(...timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? 0)));
  }

  /** Each customer gets confirmations before the work, and after it. */
  async during(work: () => Promise<unknown>): Promise<void> {
    const stop = new AbortController();
    const busy = Promise.all(
      this.customers.map((customer, index) => this.keepBusy(customer, index, stop.signal)),
    );
    try {
      await this.waitForConfirmations();
      await work();
      await this.waitForConfirmations();
    } finally {
      stop.abort();
      await busy;
    }
  }

  /** Waits until each customer has begun three further deals that were confirmed. */
  async waitForConfirmations(): Promise<void> {
    const sinceMs = performance.now();
    await waitUntil(
      'confirmations for each customer',
      timeoutMs,
      () => {
        const recent = this.confirmed.filter(({ startedAtMs }) => startedAtMs > sinceMs);
        return (
          this.customers.every((one) => recent.filter(({ payer }) => payer === one).length >= 3) || undefined
        );
      },
      () => this.deals.slice(-this.customers.length).map(describe).join('\n'),
    );
  }

  /** Each deal has ended as its customer was told, and each balance is that of the customers' books. */
  async requireNoLoss(): Promise<void> {
    const isKnown = ({ outcome }: Deal): boolean => outcome === 'CONFIRMED' || outcome === 'REJECTED';
    assert.deepEqual(this.deals.filter((deal) => !isKnown(deal)).map(describe), []);
    assert.deepEqual(this.unread, []);
    assert.deepEqual((await this.findChanged()).map(describe), []);
    for (const customer of this.customers) {
      const sum = (role: 'payer' | 'receiver'): number =>
        this.confirmed.reduce(
          (total, deal) => total + (deal[role] === customer ? (deal.totalMinor ?? 0) : 0),
          0,
        );
      const account = await read(customer, `/api/accounts/${customer.customer.id}`, 'strong');
      assert.equal(account.balanceMinor, openingBalanceMinor - sum('payer') + sum('receiver'));
    }
  }

  /** The deals that the shop does not show with the outcome that it has reported. */
  async findChanged(): Promise<Deal[]> {
    const changed: Deal[] = [];
    for (const deal of this.deals) {
      if (deal.id === undefined) continue;
      const { status } = await read(deal.payer, `/api/${deal.kind}/${deal.id}`, 'strong');
      if (status !== deal.outcome) changed.push(deal);
    }
    return changed;
  }

  private async keepBusy(payer: Customer, index: number, signal: AbortSignal): Promise<void> {
    const protocol = protocols[index % protocols.length] ?? '';
    const kind = index < protocols.length ? 'orders' : 'transfers';
    const receiver = kind === 'transfers' ? this.customers[index - protocols.length] : undefined;
    for (let round = index; !signal.aborted; round += 1) {
      const startedAtMs = performance.now();
      const items = [{ sku: this.skus[round % this.skus.length] ?? '', quantity: 1 }];
      const placed = await (receiver === undefined
        ? payer.placeOrder({ items, protocol }, { wait: true })
        : payer.transfer(
            { toAccountId: receiver.customer.id, amountMinor: transferMinor, protocol },
            { wait: true },
          ));
      const deal = {
        ...placed,
        kind,
        protocol,
        payer,
        receiver,
        startedAtMs,
        endedAtMs: performance.now(),
      } as const;
      this.deals.push(deal);
      if (placed.outcome === 'CONFIRMED') {
        const { status } = await read(payer, `/api/${kind}/${placed.id}`, 'read-your-writes');
        if (status !== 'CONFIRMED') this.unread.push(`${describe(deal)}, but read as ${status}`);
      }
      await delay(pauseMs);
    }
  }
}

const readSchema = z.object({
  status: z.union([z.string(), z.number()]).optional(),
  balanceMinor: z.int().optional(),
});

async function read(customer: Customer, path: string, level: string): Promise<z.infer<typeof readSchema>> {
  const call = { method: 'GET', path, headers: { 'x-consistency': level } };
  const { answer } = await callUntilAnswered(() => customer.call(call), performance.now() + timeoutMs);
  return answer.kind === 'answer' ? readSchema.parse(answer.body) : { status: describeAnswer(answer) };
}

function describe({ kind, protocol, id, outcome, code }: Deal): string {
  return `${kind}/${id} of ${protocol}: ${outcome} ${code ?? ''}`.trim();
}
