import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { postTransfer } from '../e2e/send-transfer.js';
import { Customer, ShopClient, type Answer } from '../e2e/shop-client.js';
import { waitUntil } from '../e2e/wait-until.js';
import { noEffectCodes } from '../run/no-effect-codes.js';

/** A route that writes. `id` is the owner, the SKU or the idempotency key. */
interface Route {
  readonly name: 'account' | 'product' | 'order' | 'transfer';
  send(id: string): Promise<Answer>;
  /** A different request under the same id. It is rejected with `takenCode` exactly if the first one is stored. */
  probe(id: string): Promise<Answer>;
  readonly takenCode: string;
}

export interface PromiseReport {
  /** Number of answers that have promised no effect, by route. */
  readonly promises: Readonly<Record<string, number>>;
  readonly violations: readonly string[];
}

const openingMinor = 1_000_000;
const amountMinor = 100;
const pauseMs = 150;
const maxRequestsPerRoute = 200;
const settleMs = 60_000;
const codeOf = (answer: Answer | undefined): unknown =>
  (answer?.body as { code?: unknown } | undefined)?.code;

/** Clients of all routes that write. Each believes a promise of no effect, and retries only an unknown outcome. */
export class WriteStream {
  private readonly sent: { route: Route; id: string; answer: Answer | undefined }[] = [];
  private isOver = false;
  private readonly running: Promise<unknown>;

  private constructor(
    routes: readonly Route[],
    private readonly sender: Customer,
    private readonly receiver: Customer,
  ) {
    this.running = Promise.all(routes.map((route) => this.write(route)));
  }

  static async start(url: string, adminToken: string, sku: string): Promise<WriteStream> {
    const [visitor, operator] = [new ShopClient(url), new ShopClient(url, adminToken)];
    const [buyer, sender, receiver] = [
      await Customer.open(url),
      await Customer.open(url, openingMinor),
      await Customer.open(url, 0),
    ];
    const open = (owner: string): Promise<Answer> =>
      visitor.call('POST', '/api/accounts', {
        body: { owner, password: 'a long password', openingBalanceMinor: 1 },
      });
    const add = (id: string): Promise<Answer> =>
      operator.call('POST', '/control/products', {
        body: { sku: id, name: 'Probe', priceMinor: 1, available: 0 },
      });
    const takenCode = 'idempotency-key-reused';
    const routes: Route[] = [
      { name: 'account', send: open, probe: open, takenCode: 'owner-taken' },
      { name: 'product', send: add, probe: add, takenCode: 'sku-taken' },
      {
        name: 'order',
        send: (key) => buyer.postOrder({ items: [{ sku, quantity: 1 }] }, key),
        probe: (key) => buyer.postOrder({ items: [{ sku: 'NO-SUCH-SKU', quantity: 1 }] }, key),
        takenCode,
      },
      {
        name: 'transfer',
        send: (key) => postTransfer(sender, { toAccountId: receiver.accountId, amountMinor }, key),
        probe: (key) => postTransfer(sender, { toAccountId: randomUUID(), amountMinor }, key),
        takenCode,
      },
    ];
    return new WriteStream(routes, sender, receiver);
  }

  /** Money that the receiver of the transfers has. */
  received(): Promise<number> {
    return this.receiver.latestBalanceMinor();
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await this.running;
  }

  /** Call it after `stop`, in a shop that has lost no acknowledged write. */
  async check(): Promise<PromiseReport> {
    const promises: Record<string, number> = {};
    const violations: string[] = [];
    let paidMinor = 0;
    for (const { route, id, answer } of this.sent) {
      if (noEffectCodes.has(codeOf(answer))) {
        promises[route.name] = (promises[route.name] ?? 0) + 1;
        if (codeOf(await untilFinal(() => route.probe(id))) === route.takenCode)
          violations.push(`the ${route.name} ${id} exists after ${String(codeOf(answer))}`);
      } else if (route.name === 'transfer' && (await untilFinal(() => route.send(id))).status === 201)
        paidMinor += amountMinor;
    }
    const balances = [await this.sender.latestBalanceMinor(), await this.received()];
    if (balances.join() !== [openingMinor - paidMinor, paidMinor].join())
      violations.push(`the balances are ${balances.join(' and ')} after confirmed transfers of ${paidMinor}`);
    return { promises, violations };
  }

  private async write(route: Route): Promise<void> {
    for (let count = 0; count < maxRequestsPerRoute && !this.isOver; count += 1) {
      const id = `W${randomUUID().slice(0, 13).toUpperCase()}`;
      this.sent.push({ route, id, answer: await route.send(id).catch(() => undefined) });
      await delay(pauseMs);
    }
  }
}

function untilFinal(send: () => Promise<Answer>): Promise<Answer> {
  return waitUntil('a final answer', settleMs, async () => {
    const answer = await send().catch(() => undefined);
    return answer === undefined || answer.status >= 429 || answer.status === 202 ? undefined : answer;
  });
}
